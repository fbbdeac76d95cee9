using System.Security.Cryptography;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Bans;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Protos;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Bans;

/// <summary>While this node leads, replicates changed bans, requests spare addresses, and chooses the observers' page.</summary>
internal sealed partial class BanDetection(
    IRaft raft, FleetState state, FleetProposer proposer, ObservationPlanReader plan, TimeProvider time,
    ILogger<BanDetection> logger)
    : LeaderController(raft, time, logger)
{
    private const int PageBytes = 16;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.Every(Interval);

    /// <inheritdoc/>
    protected override async Task ReconcileAsync(ulong term, CancellationToken lost)
    {
        FleetData fleet = state.View.Fleet;
        if (fleet.Bans.Page.Length == 0 && CommandKinds.IsAgreed(fleet, Command.KindOneofCase.OpenPage))
        {
            var page = new OpenPage { Path = Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(PageBytes)) };
            await proposer.ProposeAsync(new Command { OpenPage = page }, term, lost).ConfigureAwait(false);
        }

        if (!CommandKinds.IsAgreed(fleet, Command.KindOneofCase.JudgeBan) || (fleet.Bans.Observers.IsEmpty && fleet.Bans.Bans.IsEmpty))
        {
            return;
        }

        foreach (JudgeBan verdict in BanJudge.Judge(fleet, plan.Current.Rules, proposer.NowUnixMs))
        {
            Command command = BanCommands.StoresCauses(fleet) ? new() { DiagnoseBan = verdict } : new() { JudgeBan = verdict };
            await proposer.ProposeAsync(command.BasedOn(fleet), term, lost).ConfigureAwait(false);
            LogJudged(verdict.Name, verdict.State, string.Join(", ", verdict.Networks));
        }

        if (SpareAddressPlanner.Next(state.View.Fleet, proposer.NowUnixMs) is { } move)
        {
            await proposer.ProposeAsync(move, term, lost).ConfigureAwait(false);
        }
    }

    [LoggerMessage(LogLevel.Information, "The ban of {Name} is now {State}; blocked networks: {Networks}.")]
    private partial void LogJudged(string name, BanState state, string networks);
}
