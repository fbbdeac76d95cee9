using System.Globalization;
using NexaLoak.Orchestrator.Fleet;
using Raft.Core.Node.Recovery;

namespace NexaLoak.Orchestrator.Features.ControlChannel.Takeovers;

/// <summary>A server's statement that it leads the fleet in an epoch. Each takeover, recovery or restore begins a later epoch.</summary>
/// <param name="Epoch">The epoch.</param>
/// <param name="Name">The server.</param>
/// <param name="RaftId">Its Raft ID.</param>
/// <param name="FleetAddress">Its fleet port as <c>address:port</c>; empty if it has none.</param>
internal sealed record TakeoverClaim(ulong Epoch, string Name, ulong RaftId, string FleetAddress)
{
    // A takeover skips epochs one at a time, so it could never pass an absurd one.
    private const ulong MaxEpoch = 10_000;

    public static ulong EpochOf(ulong term) => term / QuorumRecovery.TermGap;

    /// <summary>Reads what <see cref="ToString"/> wrote; <c>null</c> for anything else.</summary>
    public static TakeoverClaim? Parse(string text) =>
        text.Split(' ') is [var first, var name, var id, .. var rest]
        && ulong.TryParse(first, NumberStyles.None, CultureInfo.InvariantCulture, out ulong epoch)
        && epoch <= MaxEpoch
        && FleetRules.IsName(name)
        && ulong.TryParse(id, NumberStyles.None, CultureInfo.InvariantCulture, out ulong raftId)
            ? new TakeoverClaim(epoch, name, raftId, rest.FirstOrDefault(""))
            : null;

    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Epoch} {Name} {RaftId} {FleetAddress}").TrimEnd();
}
