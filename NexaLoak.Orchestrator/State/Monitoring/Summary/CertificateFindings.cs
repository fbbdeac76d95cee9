using NexaLoak.Orchestrator.Fleet.Secrets;

namespace NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

/// <summary>Finds the certificates that are about to expire, or have expired.</summary>
internal static class CertificateFindings
{
    private const long HourMs = TimeSpan.MillisecondsPerHour;
    private const long DayMs = TimeSpan.MillisecondsPerDay;

    // Nothing will renew such a certificate, so one for six days is reported at once.
    private const long UnattendedWarningMs = 14 * DayMs;

    // A daily job of acme.sh renews a certificate for 160 hours when between 40 and 16 hours are left.
    private const long AwaitedMs = 36 * HourMs;
    private const long MinOverdueMs = 12 * HourMs;
    private const long MaxOverdueMs = 7 * DayMs;
    private const int OverdueShareOfLifetime = 12;

    /// <summary>The findings on those that are not the domain's.</summary>
    public static IEnumerable<Verdict> Of(NodeView view) =>
        view
            .Certificates.Where(one => one.Origin != CertificateOrigin.Domain)
            .Select(one => Evaluate(one, view))
            .OfType<Verdict>()
            .Select(finding => finding.As(FindingKind.OwnCertificate));

    /// <summary>The findings on the domain's.</summary>
    public static IEnumerable<Verdict> OfDomain(NodeView view) =>
        from certificate in view.Certificates
        where certificate.Origin == CertificateOrigin.Domain
        where certificate.ExpiresUnixMs - view.NowUnixMs < DomainHealthFindings.ExpiryWarningMs(certificate.LifetimeMs)
        select new Verdict(
            VerdictLevel.NeedsYou,
            Headline(certificate, view),
            0,
            Consequence,
            Message.Of(
                "renew_domain_certificate",
                $"Get a new one with {Advised.IssueCertificate():issue}, or set your own with "
                    + $"{Advised.SetSecret(SecretNames.DomainTls):set}."
            )
        ).As(FindingKind.Certificate);

    /// <summary>What stops working when a certificate expires.</summary>
    public static Message DependentsOf(ServedCertificate certificate) =>
        certificate.Origin switch
        {
            CertificateOrigin.Domain => Message.Of("certificate_for_names", $"the links and subscription URLs with these names"),
            CertificateOrigin.Api => Message.Of("certificate_for_api", $"the API and the dashboard"),
            _ => Message.Join(
                ", ",
                certificate.SubscriptionPorts is [_, ..] ports
                    ? Message.Of("certificate_for_urls", $"the subscription URLs on port {Message.List(ports):ports}")
                    : "",
                certificate.Inbounds is [_, ..] inbounds
                    ? Message.Of("certificate_for_links", $"the links of {Message.List(inbounds):inbounds}")
                    : ""
            ),
        };

    private static Message Consequence => Message.Of("expired_certificate_refused", $"Apps refuse an expired certificate.");

    private static Verdict? Evaluate(ServedCertificate certificate, NodeView view)
    {
        long leftMs = certificate.ExpiresUnixMs - view.NowUnixMs;
        if (certificate.IsSelfSigned)
        {
            // Apps that pin it go on, and would refuse a new one. So after the expiry only the health check's note remains.
            return leftMs > 0 && leftMs < DomainHealthFindings.ExpiryWarningMs(certificate.LifetimeMs) ? NeedsYou() : null;
        }

        if (certificate.Source.Length == 0)
        {
            return leftMs < UnattendedWarningMs ? NeedsYou() : null;
        }

        long overdueMs = Math.Clamp(certificate.LifetimeMs / OverdueShareOfLifetime, MinOverdueMs, MaxOverdueMs);
        long awaitedMs = Math.Max(overdueMs, AwaitedMs);
        Message action = Message.Of("certificate_awaited", $"The fleet serves the new one once {certificate.Source:file} is renewed.");
        Message headline = Headline(certificate, view);
        var wait = new Wait(headline, certificate.ExpiresUnixMs - awaitedMs, action, awaitedMs - overdueMs, Remedy(certificate))
        {
            OverdueProblem = headline,
        };
        return leftMs < awaitedMs ? wait.At(view.NowUnixMs) : null;

        Verdict NeedsYou() => new(VerdictLevel.NeedsYou, Headline(certificate, view), 0, Consequence, Remedy(certificate));
    }

    // Alerts quote no action, so the headline names what depends on it.
    private static Message Headline(ServedCertificate certificate, NodeView view)
    {
        Message names = Message.List(certificate.Names is [] ? ["?"] : certificate.Names);
        (string time, Message dependents) = (Words.Moment(certificate.ExpiresUnixMs), DependentsOf(certificate));
        return certificate.ExpiresUnixMs > view.NowUnixMs
            ? Message.Of("certificate_expires", $"The certificate for {names:names} expires {time:time} (used by {dependents:dependents})")
            : Message.Of("certificate_expired", $"The certificate for {names:names} expired {time:time} (used by {dependents:dependents})");
    }

    private static Message Remedy(ServedCertificate certificate) =>
        certificate switch
        {
            { Origin: not CertificateOrigin.Config } => Message.Of(
                "renew_certificate_file",
                $"Renew {certificate.Source:file}, and its copies on other servers."
            ),
            { IsSelfSigned: true } => Message.Of(
                "replace_self_signed",
                $"Unless apps pin it, replace it in the VPN config with {Advised.SetConfig():set}."
            ),
            { Source: "" } => Message.Of(
                "follow_certificate",
                $"Run 'nexaloak dns certificate follow' as root on the voter where acme.sh or certbot renews it. "
                    + $"The fleet can also renew a domain name itself: {Advised.AddName():add}."
            ),
            _ => Message.Of(
                "check_followed_certificate",
                $"Have acme.sh or certbot renew {certificate.Source:file}. Then run 'nexaloak dns certificate follow' there as root."
            ),
        };
}
