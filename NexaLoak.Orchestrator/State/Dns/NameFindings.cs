using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Secrets;

namespace NexaLoak.Orchestrator.Fleet.Dns;

/// <summary>Finds names that the fleet was given, and that its servers do not accept yet.</summary>
internal static class NameFindings
{
    // The longest wait for name servers, a request to the CA, and the rollout of its certificate.
    private const long WithRenewalMs = 15 * 60_000;
    private const long WithOwnCertificateMs = 60_000;
    private const long WithRolloutMs = 2 * 3_600_000;

    /// <summary>The served names that wait for their records or their certificate. A rollout has a finding of its own.</summary>
    public static string[] Pending(FleetData fleet) =>
        fleet.LatestDocument.Names is { Count: > 0 } names ? [.. fleet.CommonNames.Except(names)] : [];

    /// <summary>The findings.</summary>
    public static IEnumerable<Verdict> Of(FleetData fleet, long nowUnixMs)
    {
        if (Pending(fleet) is not [_, ..] pending)
        {
            yield break;
        }

        bool hasOwnCertificate =
            fleet.Secrets.Secrets.ContainsKey(SecretNames.DomainTls) && !fleet.Secrets.Secrets.ContainsKey(SecretNames.Acme);
        long since = fleet.Names.ChangedUnixMs;
        long limitMs =
            fleet.VpnRollout.IsActive ? WithRolloutMs
            : hasOwnCertificate ? WithOwnCertificateMs
            : WithRenewalMs;
        Message remedy = hasOwnCertificate
            ? Message.Of(
                "set_certificate",
                $"Set a certificate for {Message.List([.. fleet.CommonNames]):names} with {Advised.SetSecret(SecretNames.DomainTls):set}."
            )
            : Message.Of(
                "check_new_name",
                $"Check {Advised.CheckCertificate():check} and the DNS errors in {Advised.ShowStatus():show}. "
                    + $"{Advised.RetireName():retire} removes a wrong name."
            );
        Message problem = Message.Of(
            "names_pending",
            $"{Message.List(pending):names} {(pending.Length == 1 ? "is" : "are")} not in use yet"
        );
        Message action = Message.Of(
            "name_awaits_certificate",
            $"A name is used once DNS shows it and the certificate covers it. Users are served at {fleet.LatestDocument.Names[0]:name}."
        );
        var wait = new Wait(problem, since, action, limitMs, remedy) { OverdueProblem = problem };
        yield return (hasOwnCertificate ? wait with { Advice = remedy } : wait).At(nowUnixMs);
    }
}
