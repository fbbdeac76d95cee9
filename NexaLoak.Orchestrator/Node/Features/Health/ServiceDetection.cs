using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Protos;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Health;

/// <summary>
/// While this node leads, looks at the VPN services at a steady pace and replicates every verdict that changes. In a fleet with a node that does not know these
/// verdicts there are none: a service that is down is shown as such, and its address stays in the domain.
/// </summary>
internal sealed partial class ServiceDetection(
    IRaft raft, FleetState state, FleetProposer proposer, Contacts contacts, HealthOptions options, TimeProvider time,
    ILogger<ServiceDetection> logger)
    : LeaderController(raft, time, logger)
{
    private WellnessClock _serving = new(time);
    private ulong _term;

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.Every(options.JudgeInterval).WhenAgreed(state, Command.KindOneofCase.JudgeService);

    /// <inheritdoc/>
    protected override TimeSpan InterruptionDelay => options.JudgeInterval;

    /// <inheritdoc/>
    protected override async Task ReconcileAsync(ulong term, CancellationToken lost)
    {
        if (term != _term)
        {
            // A new leader has not seen the services serve, so the time that they have to begins anew; the verdicts are the fleet's, and stand.
            (_serving, _term) = (new WellnessClock(Time), term);
        }

        FleetData fleet = state.View.Fleet;
        foreach (NodeSighting sighting in CrashDetector.Look(fleet, Raft.Status, options, contacts))
        {
            string node = sighting.Node.Name;
            TimeSpan servedFor = _serving.Observe(node, sighting.IsServing);
            ServiceVerdict known = fleet.Services.GetValueOrDefault(node, ServiceVerdict.None);
            if (ServiceJudge.Judge(sighting, known, servedFor, options) is { } verdict)
            {
                await proposer.ProposeAsync(new Command { JudgeService = verdict }, term, lost).ConfigureAwait(false);
                LogJudged(node, verdict.IsDown ? "down" : "back");
            }
        }
    }

    [LoggerMessage(LogLevel.Information, "The VPN service of {Name} is {State}.")]
    private partial void LogJudged(string name, string state);
}
