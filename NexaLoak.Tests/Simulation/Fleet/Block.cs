using NexaLoak.Orchestrator.Fleet.Bans;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Tests.Simulation.Fleet;

/// <summary>A block, or a fault of the observer, in one network.</summary>
/// <param name="Kind">What happens.</param>
/// <param name="Network">The index of the network.</param>
/// <param name="At">When it begins.</param>
/// <param name="Duration">How long it lasts.</param>
/// <param name="Pick">Selects the server and the variant.</param>
internal sealed record Block(BlockKind Kind, int Network, TimeSpan At, TimeSpan Duration, int Pick)
{
    /// <summary>The addresses that the censor chose when it began.</summary>
    public IReadOnlyList<string> Targets { get; init; } = [];

    public BlockCause Cause =>
        Kind switch
        {
            BlockKind.Shutdown => BlockCause.Shutdown,
            BlockKind.Range => BlockCause.Range,
            BlockKind.Address or BlockKind.AllAddresses => BlockCause.Address,
            BlockKind.Port => ClosesPortEverywhere ? BlockCause.Port : BlockCause.Address,
            BlockKind.Name => BlockCause.Name,
            BlockKind.Freeze or BlockKind.FreezeAll => BlockCause.Freeze,
            _ => BlockCause.None,
        };

    /// <summary>Half of the port blocks apply to all foreign hosts, and the others only to the fleet.</summary>
    public bool ClosesPortEverywhere => Kind == BlockKind.Port && Pick % 2 == 0;

    /// <summary>Half of the freezes also apply to UDP.</summary>
    public bool FreezesUdp => Cause == BlockCause.Freeze && Pick / 6 % 2 == 0;

    /// <summary>Whether it stays at its targets, although its kind would follow the fleet to new addresses.</summary>
    public bool SparesNewAddresses { get; init; }

    public bool DropsAllPackets => Kind <= BlockKind.AllAddresses;

    /// <summary>Whether it affects a foreign server.</summary>
    public bool Covers(string address) =>
        Kind switch
        {
            BlockKind.Range => Diagnosis.ShareSite(address, Targets[0]),
            BlockKind.Address or BlockKind.AllAddresses or BlockKind.Freeze => Targets.Contains(address),
            _ when SparesNewAddresses => Targets.Contains(address),
            _ => Cause != BlockCause.None,
        };
}
