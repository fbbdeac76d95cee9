using NexaLoak.Orchestrator.Fleet.Dns;
using NexaLoak.Orchestrator.Fleet.Membership.Leadership;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;

namespace NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

/// <summary>Finds the voters that cannot use the DNS provider or a cloud provider.</summary>
internal static class ProviderFindings
{
    private const long VoterFaultAfterMs = 30_000;

    // A provider's own outage often ends by itself.
    private const long OutageAfterMs = 120_000;

    /// <summary>One finding for DNS, and one for the clouds that the same voters cannot use. Alerts quote only the remedy.</summary>
    public static IEnumerable<Verdict> Of(FleetData fleet, NodeView view)
    {
        FleetNode[] voters = [.. fleet.Nodes.Values.Where(node => fleet.Membership.Votes(node) && fleet.Server(node).IsConnected)];
        ProviderCheck[] all = [.. voters.SelectMany(voter => fleet.ProviderAccess.Of(voter))];
        return from voter in voters
            from check in fleet.ProviderAccess.Of(voter)
            where check.IsFailure
            group (voter.Name, check) by check.Provider into failures
            let areAll = voters.All(voter => failures.Any(one => one.Name == voter.Name) || HasNotTried(voter, failures.Key))
            group failures by (
                failures.Key == ProviderCheck.Dns,
                areAll,
                areAll ? "" : string.Join(' ', failures.Select(one => one.Name))
            ) into same
            let each = same.Select(failures => Describe([.. failures], same.Key.areAll, all, view)).ToArray()
            select each is [var only]
                ? only
                : Describe([.. same.SelectMany(failures => failures)], same.Key.areAll, all, view) with
                {
                    Parts = each,
                };

        // While the leader has a failure, its followers probe every provider, and it does not.
        bool HasNotTried(FleetNode voter, string provider) =>
            voter.Name == view.Leader
            && fleet.ProviderAccess.FailuresOf(voter).Length > 0
            && fleet.ProviderAccess.Of(voter).All(check => check.Provider != provider);
    }

    private static Verdict Describe((string Voter, ProviderCheck Check)[] failures, bool areAll, ProviderCheck[] all, NodeView view)
    {
        string[] servers = [.. failures.Select(failure => failure.Voter).Distinct()];
        ProviderCheck[] checks = [.. failures.Select(failure => failure.Check).DistinctBy(check => check.Provider)];
        Message provider = checks
            .Select(check => ProviderCheck.NameOf(check.Provider))
            .Aggregate((first, last) => Message.Of("and", $"{first:first} and {last:last}"));

        // Voters notice the end of a shared outage one after the other.
        long since = all.Where(other => !other.IsFailure && checks.Any(check => check.Provider == other.Provider))
            .Select(success => success.SinceUnixMs)
            .Append(failures.Min(failure => failure.Check.SinceUnixMs))
            .Max();
        Message names = Message.List(servers);
        string error = string.Join(' ', checks.Select(check => Words.Sentence(check.Error)).Distinct());
        Message action =
            areAll ? Message.Of("leader_stays", $"Leadership stays where it is.")
            : servers.Contains(view.Leader) ? Message.Of("leader_may_move", $"Leadership moves if another voter can use more providers.")
            : Message.Of("leader_does_work", $"{view.Leader:server} is the leader and does that work.");
        Message remedy = areAll
            ? DnsErrors.Remedy(error, names) ?? Message.Of("check_provider", $"Check the token, and the provider's status: {error:error}")
            : Message.Of("check_provider_access", $"Check the network and the token on {names:servers}: {error:error}");
        Message problem = areAll
            ? Message.Of("provider_unusable", $"No voter can use {provider:provider}")
            : Message.Of("provider_unusable_on", $"{names:servers} cannot use {provider:provider}");
        return new Wait(problem, since, Message.Join(" ", error, action), areAll ? OutageAfterMs : VoterFaultAfterMs, remedy)
        {
            OverdueProblem = problem,
            OverdueAction = action,
        }
            .At(view.NowUnixMs)
            .As(checks[0].Provider == ProviderCheck.Dns ? DnsErrors.KindOf(error) : FindingKind.Cloud, servers);
    }
}
