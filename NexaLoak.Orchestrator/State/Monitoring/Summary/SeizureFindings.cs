using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Orchestrator.Fleet.Secrets.Exposure;
using NexaLoak.Orchestrator.Fleet.Traffic;

namespace NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

/// <summary>Finds what is left to do after a server was removed as compromised.</summary>
internal static class SeizureFindings
{
    // Longer than the leader needs to notice that an exit node is silent.
    private const long NoticeMs = 60_000;

    // An order, and a rollout that drains each server.
    private const long RenewalLimitMs = 30 * TimeSpan.MillisecondsPerMinute;

    public static IEnumerable<Verdict> Of(FleetData fleet, NodeView view) =>
        fleet.Membership.Seizures.IsEmpty
            ? []
            : [.. ExitNodes(fleet, view), .. Credentials(fleet), .. Certificates(fleet, view.NowUnixMs), .. Users(fleet, view.NowUnixMs)];

    /// <summary>Names a compromised server at the start of a sentence. A present server may have the same name.</summary>
    public static Message Subject(FleetData fleet, string server) =>
        fleet.Nodes.GetValueOrDefault(server) is { } node && !SeizedTraffic.IsSeized(fleet, node)
            ? Message.Of("earlier_compromised_server", $"A compromised earlier server named {server:server}")
            : Message.Of("compromised_server", $"The compromised server {server:server}");

    private static IEnumerable<Verdict> ExitNodes(FleetData fleet, NodeView view)
    {
        long seized = fleet.Membership.Seizures.Values.Max(seizure => seizure.WasVoter ? seizure.TimeUnixMs : 0);
        string[] names =
        [
            .. from node in fleet.Nodes.Values
            where !fleet.Server(node).IsLeaving && fleet.Server(node).DisconnectedSince < seized + NoticeMs
            where seized > 0 && !fleet.Membership.Votes(node) && !fleet.Membership.Unconfirmed.Contains(node.Name)
            select node.Name,
        ];
        if (names.Length > 0)
        {
            yield return new Verdict(
                VerdictLevel.NeedsYou,
                Message.Of("may_obey_compromised", $"{Message.List(names):servers} may still obey the compromised voters"),
                seized,
                Message.Of("exit_follows_majority", $"An exit node stays with a majority of its old voters while those run."),
                Message.Of(
                    "rejoin_exits",
                    $"Remove every compromised server. Then run 'nexaloak servers rejoin {view.Name:server}' on your own machine."
                )
            );
        }
    }

    // The fleet replaces its provisioning secret before it next uses it.
    private static IEnumerable<Verdict> Credentials(FleetData fleet) =>
        from credential in Credential.In(fleet)
        let server = Leaks.Find(fleet, credential)
        where server is not null && credential.Name != SecretNames.SetUp && !IsRenewed(fleet, credential)
        group (credential, server) by server.Server into held
        let all = held.Select(one => one.credential).DistinctBy(credential => credential.Name).ToArray()
        select new Verdict(
            VerdictLevel.NeedsYou,
            Message.Of(
                "credentials_exposed",
                $"{Subject(fleet, held.Key):subject} had access to "
                    + $"{Message.List([.. all.Select(credential => credential.Name)]):credentials}"
            ),
            held.First().server.TimeUnixMs,
            "",
            Message.Of(
                "replace_credentials",
                $"Revoke the old values, and set new ones: {Message.Join("; ", all.Select(Replacement)):commands}."
            )
        );

    private static bool IsRenewed(FleetData fleet, Credential credential) =>
        credential.Name is SecretNames.Acme or SecretNames.DomainTls or SecretNames.AdminTls
        && fleet.Secrets.Secrets.ContainsKey(SecretNames.Acme);

    private static IEnumerable<Verdict> Certificates(FleetData fleet, long nowUnixMs) =>
        from credential in Credential.In(fleet)
        let server = IsRenewed(fleet, credential) ? Leaks.Find(fleet, credential) : null
        where server is not null
        group server by server.Server into held
        select new Wait(
            Message.Of("certificates_exposed", $"{Subject(fleet, held.Key):subject} had access to the keys of the TLS certificates"),
            held.First().TimeUnixMs,
            Message.Of("renewing_certificates", $"The fleet is replacing the certificates."),
            RenewalLimitMs,
            Message.Of("renew_certificates", $"Replace them now with {Advised.IssueCertificate():issue}.")
        ).At(nowUnixMs);

    private static Message Replacement(Credential credential) =>
        Message.Of("replace_credential", $"{credential.Name:name} with {credential.Remedy:command}");

    private static IEnumerable<Verdict> Users(FleetData fleet, long nowUnixMs)
    {
        var users = ExposedUsers.Of(fleet);
        if (users.Current.Length > 0)
        {
            yield return new Verdict(
                VerdictLevel.NeedsYou,
                Message.Of("users_exposed", $"A compromised server had access to users' UUIDs and subscription tokens"),
                users.Servers.Max(server => server.TimeUnixMs),
                Message.Of(
                    "users_unchanged",
                    $"Those of {users.Current.Length:count} user{(users.Current.Length == 1 ? "" : "s")} are unchanged. "
                        + $"A token lists all servers, also new ones."
                ),
                Message.Join(
                    " ",
                    Leaks.AreRecorded(fleet) ? "" : Message.Of("finish_upgrade", $"Run {Advised.FinishUpgrade():finish}."),
                    Message.Of("preview_renewal", $"See what a renewal costs users with {Advised.PreviewRotation():preview}.")
                )
            );
        }

        if (users.InGracePeriod(nowUnixMs) is { Length: > 0 } renewed)
        {
            yield return Verdict.Notice(
                Message.Of(
                    "grace_period",
                    $"The compromised UUIDs and URLs of {renewed.Length:count} user{(renewed.Length == 1 ? "" : "s")} are valid until "
                        + $"{Words.Moment(renewed.Max(user => user.LastIdUntilUnixMs)):time}"
                ),
                0,
                Message.Of("old_url_gets_new", $"Until then, anyone with an old subscription URL can get the new one."),
                Message.Of(
                    "send_new_urls",
                    $"Send these users their new URLs. To revoke both the old and the new ones, run {Advised.RevokeExposedLinks():revoke}."
                )
            );
        }
    }
}
