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

    /// <summary>One finding for each provider. The error is part of the remedy, which alerts quote.</summary>
    public static IEnumerable<Verdict> Of(FleetData fleet, NodeView view)
    {
        FleetNode[] voters = [.. fleet.Nodes.Values.Where(node => fleet.Membership.Votes(node) && fleet.Server(node).IsConnected)];
        return from voter in voters
            from check in fleet.ProviderAccess.Of(voter)
            where check.IsFailure
            group (voter.Name, check) by check.Provider into failures
            select Describe(ProviderCheck.NameOf(failures.Key), [.. failures], failures.Count() == voters.Length, view)
                .As(
                    failures.Key == ProviderCheck.Dns ? DnsErrors.KindOf(failures.First().check.Error) : FindingKind.Independent,
                    failures.Select(failure => failure.Name)
                );
    }

    private static Verdict Describe(Message provider, (string Voter, ProviderCheck Check)[] failures, bool areAll, NodeView view)
    {
        long since = failures.Min(failure => failure.Check.SinceUnixMs);
        Message names = Message.List([.. failures.Select(failure => failure.Voter)]);
        string error = Words.Sentence(failures[0].Check.Error);
        Message action =
            areAll ? Message.Of("leader_stays", $"Leadership stays where it is.")
            : failures.Any(failure => failure.Voter == view.Leader)
                ? Message.Of("leader_may_move", $"Leadership moves if another voter can use more providers.")
            : Message.Of("leader_does_work", $"{view.Leader:server} is the leader and does that work.");
        Message remedy = areAll
            ? DnsErrors.ReplaceToken(error) ?? Message.Of("check_provider", $"Check the token, and the provider's status: {error:error}")
            : Message.Of("check_provider_access", $"Check the network and the token on {names:servers}: {error:error}");
        Message problem = areAll
            ? Message.Of("provider_unusable", $"No voter can use {provider:provider}")
            : Message.Of("provider_unusable_on", $"{names:servers} cannot use {provider:provider}");
        return new Wait(problem, since, Message.Join(" ", error, action), areAll ? OutageAfterMs : VoterFaultAfterMs, remedy)
        {
            OverdueProblem = problem,
            OverdueAction = action,
        }.At(view.NowUnixMs);
    }
}
