using System.Collections.Immutable;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Bans;

/// <summary>How the users of a server fare, by their network. Counts of the last ten minutes, and no address.</summary>
/// <param name="SeenUnixMs">When it was told, in milliseconds since 1970-01-01 UTC.</param>
/// <param name="Networks">The networks with the most users, by name.</param>
internal sealed record ServerUse(long SeenUnixMs, ImmutableSortedDictionary<string, NetworkUse> Networks)
{
    private const long FreshMs = 300_000;
    private const uint UsualPauseSeconds = 60;

    /// <summary>Whether it still says something: a server tells anew every minute.</summary>
    public bool IsFresh(long nowUnixMs) => nowUnixMs - SeenUnixMs < FreshMs;

    /// <summary>The networks whose users get through. Traffic that ended before a block was found does not contradict it.</summary>
    public IEnumerable<NetworkUse> ServedSince(long blockUnixMs) => Networks.Values.Where(use =>
        use.Good > use.Stalled
        && (use.SilentSeconds < UsualPauseSeconds || SeenUnixMs - (use.SilentSeconds * TimeSpan.MillisecondsPerSecond) > blockUnixMs));

    /// <summary>What a snapshot holds of it.</summary>
    public ServerUseRecord ToRecord(string node) => new() { Node = node, SeenUnixMs = SeenUnixMs, Networks = { Networks.Values } };

    /// <summary>What <see cref="ToRecord"/> was called on.</summary>
    public static ServerUse From(ServerUseRecord record) => new(record.SeenUnixMs, ByName(record.Networks));

    /// <summary>Networks by name. Of several with one name the last counts.</summary>
    public static ImmutableSortedDictionary<string, NetworkUse> ByName(IEnumerable<NetworkUse> networks) =>
        ImmutableSortedDictionary.Create<string, NetworkUse>(StringComparer.Ordinal).SetItems(networks.Select(network => KeyValuePair.Create(network.Network, network)));
}
