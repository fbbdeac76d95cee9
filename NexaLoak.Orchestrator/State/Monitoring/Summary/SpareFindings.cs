using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet.Containment;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Membership;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;

namespace NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

/// <summary>Finds that the fleet lacks voters or spares, and gives the command that adds them.</summary>
internal static class SpareFindings
{
    private const int FaultTolerantVoters = 3;

    // 'nexaloak up' admits the servers that it has added within this time. The state does not record how a server was added.
    private const long SetUpMs = 600_000;

    /// <summary>The finding for a lost voter without a successor.</summary>
    public static IEnumerable<Verdict> Of(FleetData fleet, NodeView view) => Shortage(fleet, view).Where(one => one.Code is not null);

    /// <summary>The advice to admit voters or spares.</summary>
    public static IEnumerable<Advice> Advise(FleetData fleet, NodeView view) =>
        Advisable(fleet, view).Select(one => new Advice(IdOf(one), Message.Join(". ", one.Problem, one.Remedy)));

    /// <summary>The same for alerts.</summary>
    public static IEnumerable<Verdict> NotDismissed(FleetData fleet, NodeView view) =>
        Advisable(fleet, view).Where(one => !fleet.Alerts.Dismissed.Contains(IdOf(one)));

    private static IEnumerable<Verdict> Advisable(FleetData fleet, NodeView view) =>
        Shortage(fleet, view).Where(one => one.Code is null && !fleet.Membership.Voters.IsEmpty);

    private static string IdOf(Verdict shortage) => shortage.Problem.Code == "too_few_voters" ? "voters" : "spare-voters";

    // A lack of spares counts only while there is a server to admit.
    private static IEnumerable<Verdict> Shortage(FleetData fleet, NodeView view)
    {
        FleetNode[] voters = [.. fleet.Nodes.Values.Where(fleet.Membership.Votes)];
        FleetNode[] lost = [.. voters.Where(node => view.NowUnixMs - fleet.Server(node).DisconnectedSince > view.ReplaceAfterMs)];
        int admitted = Spares.Of(fleet).Count();
        int missing = Math.Max(0, FaultTolerantVoters - fleet.Membership.Voters.Count);
        int spares = admitted - missing - lost.Length;
        FleetNode[] candidates = [.. Spares.Candidates(fleet)];
        FleetNode[] chosen = [.. candidates.Take(view.WantedSpares - spares)];
        if (admitted < missing && chosen.Length > 0)
        {
            voters = Array.FindAll(voters, node => !fleet.Server(node).IsStandby);
            string verb = voters.Length == 1 ? "votes" : "vote";
            yield return new Verdict(
                VerdictLevel.NeedsYou,
                Message.Of(
                    "too_few_voters",
                    $"Only {Names(voters):servers} {verb}: with fewer than {FaultTolerantVoters:needed} voters the fleet does not survive "
                        + $"the loss of one"
                ),
                0,
                Message.Of("others_are_exits", $"The other servers are exit nodes, which do not vote."),
                AdmitNew(fleet, chosen, view)
            );
        }
        else if (
            lost.Length > 0
            && admitted == 0
            && fleet.Nodes.Values.Any(node => fleet.Server(node) is { Role: ServerRole.Exit, IsLeaving: false })
        )
        {
            yield return new Verdict(
                VerdictLevel.NeedsYou,
                Message.Of("no_successor", $"No server is ready to replace {Names(lost):servers} as a voter"),
                lost.Min(node => node.ControlSinceUnixMs),
                "",
                chosen.Length > 0
                    ? Message.Of("admit_or_repair", $"Run {AdmitCommand(fleet, chosen):command}, or repair {Names(lost):servers}.")
                    : Message.Of(
                        "repair_or_add",
                        $"Repair {Names(lost):servers}, or add another server and run 'nexaloak servers admit' for it."
                    ),
                FindingCodes.VoterNotReplaced
            );
        }
        else if (candidates.Where(node => !fleet.Server(node).IsNew).Take(view.WantedSpares - spares).ToArray() is [_, ..] healthy)
        {
            yield return new Verdict(
                VerdictLevel.NeedsYou,
                spares > 0
                    ? Message.Of("few_spares", $"The fleet has only {spares:count} of {view.WantedSpares:wanted} spare voters")
                    : Message.Of("no_spare", $"The fleet has no spare voter"),
                0,
                Message.Of("only_admitted", $"Only an admitted server can take over from a lost voter."),
                AdmitNew(fleet, healthy, view)
            );
        }
    }

    // It names a live voter: the founders may be gone.
    private static Message AdmitCommand(FleetData fleet, IEnumerable<FleetNode> servers)
    {
        FleetNode? voter = fleet.ReachableVoters.FirstOrDefault(node => fleet.Server(node).CanLead);
        string ask = voter is null ? "" : $" --ask {voter.Profile.FleetAddress}";
        string command = $"nexaloak servers admit {string.Join(' ', servers.Select(node => node.Name))}{ask}";
        return Message.Join(
            " ",
            Message.Of("command_with_ca_key", $"'{command:command}' on the machine that holds ca.key"),
            servers.Any(node => Disclosure.IsPrivate(fleet, node))
                ? Message.Of("voter_is_public", $"(a private server becomes public when it is admitted)")
                : ""
        );
    }

    private static Message AdmitNew(FleetData fleet, FleetNode[] servers, NodeView view)
    {
        Message admit = AdmitCommand(fleet, servers);
        return servers.All(node => view.NowUnixMs - node.RegisteredUnixMs < SetUpMs && fleet.Machines.Of(node.Name) is null)
            ? Message.Of(
                "wait_for_up",
                $"If 'nexaloak up' is still running, wait: it admits {Names(servers):servers} itself. Otherwise run {admit:command}."
            )
            : Message.Of("run_command", $"Run {admit:command}.");
    }

    private static Message Names(IEnumerable<FleetNode> nodes) => Message.List([.. nodes.Select(node => node.Name)]);
}
