using NexaLoak.Orchestrator.Fleet.Dns;

namespace NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

/// <summary>Finds an inactive DNS zone, a name that is not in use, and a certificate that is not renewed.</summary>
internal static class DomainHealthFindings
{
    private const long LastingMs = 3_600_000;
    private const long MaxExpiryWarningMs = 7 * 86_400_000L;

    /// <summary>The findings. Each cause is part of the remedy, which alerts quote.</summary>
    public static IEnumerable<Verdict> Of(FleetData fleet, long nowUnixMs)
    {
        if (fleet.DomainHealth.InactiveZone is { } zone)
        {
            yield return new Verdict(
                VerdictLevel.NeedsYou,
                zone.Headline,
                0,
                Message.Of("records_invisible", $"Users may not see the fleet's DNS records."),
                zone.Remedy
            );
        }

        foreach (Verdict finding in NameFindings.Of(fleet, nowUnixMs))
        {
            yield return finding.As(FindingKind.DnsPending);
        }

        if (DomainHealth.FailedRenewals(fleet) is { Error.Length: > 0 } renewal)
        {
            bool isChallenge = renewal.Error.Contains("Cloudflare", StringComparison.Ordinal);
            yield return NotRenewed(renewal, nowUnixMs).As(isChallenge ? FindingKind.DnsChallenge : FindingKind.Renewal);
        }
    }

    /// <summary>How long before its expiry a certificate raises an alert: a week, or a sixth of its lifetime if that is shorter.</summary>
    /// <param name="lifetimeMs">The lifetime; 0 if it is unknown.</param>
    public static long ExpiryWarningMs(long lifetimeMs) =>
        lifetimeMs > 0 ? Math.Min(MaxExpiryWarningMs, lifetimeMs / 6) : MaxExpiryWarningMs;

    private static Verdict NotRenewed(CertificateRenewal renewal, long nowUnixMs)
    {
        Message headline = Message.Of("certificate_not_renewed", $"The domain's certificate cannot be renewed");
        long since = renewal.FailingSinceUnixMs;
        string error = Words.Sentence(renewal.Error);
        Message retry = Message.Of("leader_retries_at", $"The leader retries at {Words.Moment(renewal.RetryUnixMs, nowUnixMs):time}.");
        Message remedy = DnsErrors.ReplaceToken(error) ?? Message.Of("fix_cause", $"Fix the cause: {error:error}");
        Message brief = Message.Of("at_the_moment", $"{headline:problem} at the moment");
        var wait = new Wait(brief, since, Message.Join(" ", error, retry), LastingMs, remedy)
        {
            OverdueProblem = headline,
            OverdueAction = retry,
        };
        return renewal.IsTransient ? wait.At(nowUnixMs) : new Verdict(VerdictLevel.NeedsYou, headline, since, retry, remedy);
    }
}
