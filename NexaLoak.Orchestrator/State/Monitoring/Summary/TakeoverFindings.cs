using NexaLoak.Orchestrator.Contracts;

namespace NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

/// <summary>Explains why one of two members has no leader, and how it can take over.</summary>
internal static class TakeoverFindings
{
    // Longer than the voter's node needs to restart.
    private const long RestartMs = 10_000;

    private static readonly Message Serving = Message.Of(
        "serves_unchanged",
        $"This server keeps serving its users, but accepts no changes and does not update DNS."
    );

    /// <summary>The finding of a node without a leader; <c>null</c> if no takeover concerns it.</summary>
    public static Verdict? Of(FleetData fleet, NodeView view)
    {
        if (view.SupersededBy is { } successor)
        {
            Message reconnect = Message.Of(
                "reach_successor",
                $"Manage the fleet on {successor:server}. This server rejoins by itself once it reaches the fleet port there."
            );
            return new Verdict(
                VerdictLevel.NeedsYou,
                Message.Of("taken_over", $"{successor:voter} has taken over from {view.Name:server}"),
                0,
                Serving,
                Message.Join(" ", reconnect, Command(view, successor), Loss(fleet, view, successor))
            );
        }

        if (view is not { Leader: null, MayTakeOverFrom: { } voter })
        {
            return null;
        }

        Message problem = Message.Of("voter_lost", $"No leader: {view.Name:server} cannot reach the voter {voter:voter}");
        Message restart = Message.Of("start_voter", $"Start {voter:server} or repair its network if you can, which loses nothing.");
        return new Wait(
            problem,
            Math.Max(view.LeaderHeardUnixMs, view.StartedUnixMs),
            Serving,
            RestartMs,
            Message.Join(" ", restart, Command(view, voter), Loss(fleet, view, voter))
        )
        {
            OverdueProblem = problem,
            Code = FindingCodes.VoterLost,
        }.At(view.NowUnixMs);
    }

    /// <summary>What a takeover loses. A node that has restarted since its last contact knows only a time before that.</summary>
    public static Message Loss(FleetData fleet, NodeView view, string voter)
    {
        if (view.SupersededBy is not null)
        {
            return Message.Of("takeover_loses_all", $"All changes that {voter:server} has accepted since its own takeover are lost then.");
        }

        string since = Words.Moment(view.LeaderHeardUnixMs > 0 ? view.LeaderHeardUnixMs : FleetSummary.LastChangeUnixMs(fleet));
        return Message.Of(
            "takeover_loses",
            $"Changes that {voter:server} has accepted since {since:time} may be lost, such as new users, renewals and traffic counts."
        );
    }

    private static Message Command(NodeView view, string voter) =>
        Message.Of("take_over", $"If {voter:voter} stays down, run 'nexaloak node takeover' on {view.Name:server}.");
}
