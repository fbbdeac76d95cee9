using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Protos;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Vpn.Engines;

/// <summary>
/// Records the fleet's first engine version. Until the kinds of VPN rollouts are agreed, it also has one server try each new version.
/// </summary>
internal sealed partial class EngineRollout(
    IRaft raft, FleetState state, FleetProposer proposer, TimeProvider time, ILogger<EngineRollout> logger)
    : LeaderController(raft, time, logger)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.Every(Interval);

    /// <inheritdoc/>
    protected override async Task ReconcileAsync(ulong term, CancellationToken lost)
    {
        FleetData fleet = state.View.Fleet;
        bool isSuperseded = CommandKinds.IsAgreed(fleet, Command.KindOneofCase.StepVpnRollout) && fleet.Engine is { Name.Length: > 0, Tried: "" };
        if (!isSuperseded && CommandKinds.IsAgreed(fleet, Command.KindOneofCase.PinEngine) && EnginePlanner.Next(fleet, proposer.NowUnixMs) is { } pin)
        {
            await proposer.ProposeAsync(new Command { PinEngine = pin }.BasedOn(fleet), term, lost).ConfigureAwait(false);
            LogPinned(pin.Name, pin.Tried.Length > 0 ? $"{pin.Server} is testing {pin.Tried}" : "no other version is being tested");
        }
    }

    [LoggerMessage(LogLevel.Information, "The fleet's engine is {Engine}; {Trial}.")]
    private partial void LogPinned(string engine, string trial);
}
