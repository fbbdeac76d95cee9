using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Orchestrator.Fleet.Secrets.Exposure;
using NexaLoak.Orchestrator.Fleet.Traffic;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

/// <summary>Finds what is left to do after a server was removed as compromised.</summary>
internal static class SeizureFindings
{
    // Longer than the leader needs to notice that an exit node is silent.
    private const long NoticeMs = 60_000;

    public static IEnumerable<Verdict> Of(FleetData fleet, NodeView view) =>
        fleet.Membership.Seizures.IsEmpty ? [] : [.. ExitNodes(fleet, view), .. Credentials(fleet), .. Users(fleet, view.NowUnixMs)];

    /// <summary>Names a compromised server at the start of a sentence. A present server may have the same name.</summary>
    public static string Subject(FleetData fleet, string server) =>
        fleet.Nodes.GetValueOrDefault(server) is { } node && !SeizedTraffic.IsSeized(fleet, node)
            ? $"A compromised earlier server named {server}"
            : $"The compromised server {server}";

    private static IEnumerable<Verdict> ExitNodes(FleetData fleet, NodeView view)
    {
        long seized = fleet.Membership.Seizures.Values.Max(seizure => seizure.WasVoter ? seizure.TimeUnixMs : 0);
        string[] names =
        [
            .. from node in fleet.Nodes.Values
            where node is { Control: ControlState.Unreachable, RemovalDueUnixMs: 0 } && node.ControlSinceUnixMs < seized + NoticeMs
            where seized > 0 && !fleet.Membership.Votes(node) && !fleet.Membership.Unconfirmed.Contains(node.Name)
            select node.Name,
        ];
        if (names.Length > 0)
        {
            yield return new Verdict(
                VerdictLevel.NeedsYou,
                $"{Words.List(names)} may still obey the compromised voters",
                seized,
                "An exit node stays with a majority of its old voters while those run.",
                $"Remove every compromised server. Then run 'nexaloak rejoin {view.Name}' on your own machine."
            );
        }
    }

    // The fleet replaces its provisioning secret before it next uses it.
    private static IEnumerable<Verdict> Credentials(FleetData fleet) =>
        from credential in Credential.In(fleet)
        let server = Leaks.Find(fleet, credential)
        where server is not null && credential.Name != SecretNames.SetUp
        group (credential, server) by server.Server into held
        let all = held.Select(one => one.credential).DistinctBy(credential => credential.Name).ToArray()
        select new Verdict(
            VerdictLevel.NeedsYou,
            $"{Subject(fleet, held.Key)} had access to {Words.List([.. all.Select(credential => credential.Name)])}",
            held.First().server.TimeUnixMs,
            "",
            $"Revoke the old values, and set new ones: {string.Join("; ", all.Select(one => $"{one.Name} with {one.Remedy}"))}."
        );

    private static IEnumerable<Verdict> Users(FleetData fleet, long nowUnixMs)
    {
        var users = ExposedUsers.Of(fleet);
        if (users.Current.Length > 0)
        {
            yield return new Verdict(
                VerdictLevel.NeedsYou,
                "A compromised server had access to users' UUIDs and subscription tokens",
                users.Servers.Max(server => server.TimeUnixMs),
                $"Those of {Plural.Of(users.Current.Length, "user")} are unchanged. A token lists all servers, also new ones.",
                (Leaks.AreRecorded(fleet) ? "" : "Run 'nexaloak upgrade finish'. ")
                    + "See what a renewal costs users with 'nexaloak users bulk renew --exposed --days 7 --dry-run'."
            );
        }

        if (users.InGracePeriod(nowUnixMs) is { Length: > 0 } renewed)
        {
            yield return new Verdict(
                VerdictLevel.Handled,
                $"The compromised UUIDs and URLs of {Plural.Of(renewed.Length, "user")} are valid until "
                    + Words.Moment(renewed.Max(user => user.LastIdUntilUnixMs)),
                0,
                "Until then, anyone with an old subscription URL can get the new one.",
                "Send these users their new URLs. To revoke both the old and the new ones, "
                    + "run 'nexaloak users bulk renew --exposed --days 0'."
            );
        }
    }
}
