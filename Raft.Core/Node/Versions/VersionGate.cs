using Raft.Core.Consensus;
using Raft.Core.Membership;
using Raft.Core.Sessions;
using Raft.Core.StateMachine;

namespace Raft.Core.Node.Versions;

/// <summary>Keeps commands out of the log until their version is active, and a node out of a cluster that it is too old for.</summary>
internal sealed class VersionGate
{
    /// <summary>Outside clients recognize the refusal by this text, which is the same in all versions.</summary>
    public const string Unreadable = "The command is malformed, or too new";

    private readonly MissingOffsets? _offsets;
    private volatile int _active = 1;

    public VersionGate(object stateMachine)
    {
        Machine = IStateMachineWrapper.Find<IVersionedStateMachine>(stateMachine);
        HasSessions = IStateMachineWrapper.Find<ITimedStateMachine>(stateMachine) is not null;
        _offsets = (Machine as ILenientVersions)?.CreateMissingOffsets();
        Supported = Machine?.Version ?? 1;
        if (Supported is < 1 or > ClusterConfiguration.MaxStateVersion)
        {
            throw new ArgumentException(
                $"The state machine's Version is {Supported}; use 1 to {ClusterConfiguration.MaxStateVersion}.",
                nameof(stateMachine)
            );
        }
    }

    public IVersionedStateMachine? Machine { get; }

    public int Supported { get; }

    public bool HasSessions { get; }

    /// <summary>The newest committed version that this node knows of. Thread-safe.</summary>
    public int Active => _active;

    /// <summary>Call it before the core's entries are stored or acknowledged.</summary>
    /// <exception cref="InvalidOperationException">The state machine is too old.</exception>
    public void Follow(RaftCore core)
    {
        if (core.Configuration.StateVersion is var needed && needed > Supported)
        {
            throw new InvalidOperationException(
                $"The cluster has activated state machine version {needed}, but node {core.Id} supports only version {Supported}. "
                    + $"Start it with version {needed} or later. An activation cannot be rolled back."
            );
        }

        _active = core.CommittedConfiguration.StateVersion;
    }

    /// <summary>The command as it goes into the log: see <see cref="MissingOffsets"/>. Thread-safe.</summary>
    public ReadOnlyMemory<byte> Complete(ReadOnlyMemory<byte> command) =>
        _offsets is null || Unwrap(command) is not { } inner || _offsets.Add(inner.Span) is not { } completed ? command
        : HasSessions && SessionCodec.TryDecode(command, out SessionCommand outer) ? SessionCodec.Encode(outer with { Payload = completed })
        : completed;

    /// <summary>
    /// Why a command is refused; <c>null</c> if it is not. The proposer's node checks, because an older leader cannot. Thread-safe.
    /// </summary>
    public ProposalDroppedException? Check(ReadOnlyMemory<byte> command) =>
        RequiredBy(command) switch
        {
            var required when required <= Active => null,
            var required when required <= Supported => new(
                ProposalStatus.UnsupportedVersion,
                $"The command needs state machine version {required}, but version {Active} is active. "
                    + "Update all members, and then activate it with PUT /raft/version, or in code with ActivateVersionAsync."
            ),
            _ => new(
                ProposalStatus.UnsupportedVersion,
                $"{Unreadable} for state machine version {Supported}. {FindReadError(command)}".TrimEnd()
            ),
        };

    /// <summary>
    /// The leader's second check, for a command from a follower that has no versions or declares a wrong one. An activation that is not
    /// committed yet counts, because the command follows it in the log.
    /// </summary>
    public bool Admits(ReadOnlyMemory<byte> forwarded, ClusterConfiguration newest)
    {
        if (Machine is ILenientVersions lenient)
        {
            return Unwrap(forwarded) is not { } command || lenient.GetVersionToApply(command.Span) <= newest.StateVersion;
        }

        // Any other state machine may not understand how a newer node encodes an old command.
        return newest.StateVersion == Supported
            || (RequiredBy(forwarded) is var required && (required <= newest.StateVersion || required > Supported));
    }

    private string? FindReadError(ReadOnlyMemory<byte> command) =>
        Machine is ILenientVersions typed && Unwrap(command) is { } inner ? typed.FindReadError(inner.Span) : null;

    private int RequiredBy(ReadOnlyMemory<byte> command) =>
        Machine is not null && Unwrap(command) is { } inner ? Machine.GetRequiredVersion(inner.Span) : 1;

    /// <summary>The application's command; <c>null</c> for one that only concerns sessions.</summary>
    private ReadOnlyMemory<byte>? Unwrap(ReadOnlyMemory<byte> command) =>
        !HasSessions ? command
        : SessionCodec.TryDecode(command, out SessionCommand inner) && inner.Kind is SessionCommandKind.Plain or SessionCommandKind.Propose
            ? inner.Payload
        : default(ReadOnlyMemory<byte>?);
}
