namespace Raft.Core.Membership;

/// <summary>
/// A membership change whose operations take effect together, through a joint configuration if the voters change (Raft paper, section 6).
/// Immutable: each method returns a new change. <see cref="ConfigurationChanger"/> validates it.
/// </summary>
public sealed class ConfigurationChange
{
    private readonly ConfigurationOperation[] _operations;

    private ConfigurationChange(ConfigurationOperation[] operations) => _operations = operations;

    /// <summary>A change without operations, from which others are built.</summary>
    public static ConfigurationChange Empty { get; } = new([]);

    /// <summary>The operations. Their order does not matter.</summary>
    public IReadOnlyList<ConfigurationOperation> Operations => _operations;

    /// <summary>The state machine version that the change activates; <c>null</c> for a change of members.</summary>
    internal int? StateVersion { get; private init; }

    internal static ConfigurationChange Activate(int version) => new([]) { StateVersion = version };

    /// <summary>Adds a node as a full voter, or promotes a learner.</summary>
    /// <param name="id">The node.</param>
    /// <param name="address">The node's address; <c>null</c> keeps the current one.</param>
    /// <exception cref="ArgumentException">The id is <see cref="NodeId.None"/>, or the address is empty.</exception>
    public ConfigurationChange AddVoter(NodeId id, string? address = null) => With(ConfigurationOperationKind.AddVoter, id, address);

    /// <summary>Adds a node as a learner, which does not vote, or demotes a voter.</summary>
    /// <inheritdoc cref="AddVoter"/>
    public ConfigurationChange AddLearner(NodeId id, string? address = null) => With(ConfigurationOperationKind.AddLearner, id, address);

    /// <summary>Adds a witness: a voter that stores no commands. The node must not be a member yet.</summary>
    /// <inheritdoc cref="AddVoter"/>
    public ConfigurationChange AddWitness(NodeId id, string? address = null) => With(ConfigurationOperationKind.AddWitness, id, address);

    /// <summary>Removes a node from the cluster.</summary>
    /// <exception cref="ArgumentException">The id is <see cref="NodeId.None"/>.</exception>
    public ConfigurationChange Remove(NodeId id) => With(ConfigurationOperationKind.Remove, id, null);

    /// <summary>Changes a member's address.</summary>
    /// <exception cref="ArgumentException">The id is <see cref="NodeId.None"/>, or the address is empty.</exception>
    public ConfigurationChange UpdateAddress(NodeId id, string address)
    {
        ArgumentNullException.ThrowIfNull(address);
        return With(ConfigurationOperationKind.UpdateAddress, id, address);
    }

    /// <inheritdoc/>
    public override string ToString() => string.Join(", ", _operations);

    private ConfigurationChange With(ConfigurationOperationKind kind, NodeId id, string? address)
    {
        if (id.IsNone)
        {
            throw new ArgumentException("0 is not a node id.", nameof(id));
        }

        if (address is "")
        {
            throw new ArgumentException("An address must not be empty.", nameof(address));
        }

        return new ConfigurationChange([.. _operations, new ConfigurationOperation(kind, id, address)]);
    }
}
