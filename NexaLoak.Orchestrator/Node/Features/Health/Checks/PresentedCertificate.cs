using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Health.Checks;

/// <summary>The certificate that an inbound presented.</summary>
/// <param name="Sha256">Its hash in hexadecimal.</param>
/// <param name="NotBefore">The start of its validity.</param>
/// <param name="NotAfter">The end of its validity.</param>
/// <param name="MatchesName">Whether it is for the name that clients ask for.</param>
/// <param name="IsTrusted">Whether its chain leads to a root that this machine trusts, whatever the time.</param>
internal sealed record PresentedCertificate(
    string Sha256, DateTimeOffset NotBefore, DateTimeOffset NotAfter, bool MatchesName, bool IsTrusted)
{
    /// <summary>
    /// The results for its name and validity, and for its chain. Those of an untrusted certificate are advisory: if it is self-signed on
    /// purpose, its users do not validate it.
    /// </summary>
    public IEnumerable<CheckResult> Validate(string inbound, string serverName, DateTimeOffset now)
    {
        var passed = new CheckResult(inbound, CheckResult.Certificate);
        CheckResult failed = passed with { Stage = CheckStage.Certificate, IsAdvisory = !IsTrusted };
        long end = Math.Max(NotAfter.ToUnixTimeMilliseconds(), 1);
        yield return !MatchesName ? failed with { Detail = $"the certificate is not for {serverName}" }
            : now > NotAfter ? failed with { Detail = $"the certificate expired {Words.Moment(end)}", ExpiredUnixMs = end }
            : now < NotBefore ? failed with { Detail = "the certificate is not valid yet, or the clock is wrong", IsAdvisory = true }
            : passed;
        yield return (IsTrusted ? passed : failed with { Detail = "the certificate is self-signed, or its chain is not trusted" }) with
        {
            Target = CheckResult.Trust,
        };
    }
}
