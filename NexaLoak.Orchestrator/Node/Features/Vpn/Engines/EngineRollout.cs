using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Protos;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Vpn.Engines;

/// <summary>While this node leads, has one server try a new version of the engine, and then the others take it.</summary>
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
        if (CommandKinds.IsAgreed(fleet, Command.KindOneofCase.PinEngine) && EnginePlanner.Next(fleet, proposer.NowUnixMs) is { } pin)
        {
            await proposer.ProposeAsync(new Command { PinEngine = pin }.BasedOn(fleet), term, lost).ConfigureAwait(false);
            LogPinned(pin.Name, pin.Tried.Length > 0 ? $"{pin.Server} tries {pin.Tried}" : "nobody tries another one");
        }
    }

    [LoggerMessage(LogLevel.Information, "The VPN services run by {Engine}; {Trial}.")]
    private partial void LogPinned(string engine, string trial);
}
