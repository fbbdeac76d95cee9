using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Fleet.Vpn;
using NexaLoak.Orchestrator.Protos;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Vpn.Engines;

/// <summary>Records the fleet's first engine version. Later versions arrive through rollouts.</summary>
internal sealed partial class EngineRollout(
    IRaft raft, FleetState state, FleetProposer proposer, TimeProvider time, ILogger<EngineRollout> logger)
    : LeaderController(raft, time, logger)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.Every(Interval);

    /// <summary>The version to pin, if any. A trial that an older leader began is ended, so that a rollout can repeat it.</summary>
    public static PinEngine? Next(FleetEngine engine) =>
        engine.Tried.Length > 0 ? new PinEngine { Name = engine.Name }
        : engine.Name.Length > 0 || engine.Offers.IsEmpty ? null
        : new PinEngine { Name = engine.Offers.Values.CountBy(name => name).MaxBy(version => version.Value).Key };

    /// <inheritdoc/>
    protected override async Task ReconcileAsync(ulong term, CancellationToken lost)
    {
        FleetData fleet = state.View.Fleet;
        if (CommandKinds.IsAgreed(fleet, Command.KindOneofCase.PinEngine) && Next(fleet.Engine) is { } pin)
        {
            await proposer.ProposeAsync(new Command { PinEngine = pin }.BasedOn(fleet), term, lost).ConfigureAwait(false);
            LogPinned(pin.Name);
        }
    }

    [LoggerMessage(LogLevel.Information, "The fleet's engine is {Engine}.")]
    private partial void LogPinned(string engine);
}
