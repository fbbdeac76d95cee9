using NexaLoak.Orchestrator.Features;
using NexaLoak.Tests.Orchestrator.Vpn;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Certificates;

[Parallelizable(ParallelScope.All)]
public sealed class CertificateBundleTests
{
    private static readonly string[] First = SelfSigned.Pem("a", "a.test", lastDay: 9).Trim().Split("\n\n");
    private static readonly string[] Second = SelfSigned.Pem("b", "b.test", lastDay: 2).Trim().Split("\n\n");
    private static readonly string Intermediate = SelfSigned.Pem("ca").Split("\n\n")[0];

    [Test]
    public void A_single_certificate_stays_as_it_was_written()
    {
        foreach (
            string text in (string[])[$"{First[0]}\n{First[1]}", $"note\n{First[1]}\n{First[0]}", $"{First[0]}\n{First[1]}\n{Intermediate}"]
        )
        {
            Assert.That(CertificateBundle.Split(text), Is.EqualTo([text]));
            Assert.That(CertificateBundle.Join([text]), Is.EqualTo(text));
        }
    }

    [Test]
    public void An_intermediate_is_stored_once_and_every_chain_gets_it_back()
    {
        string bundle = CertificateBundle.Join([$"{First[1]}\n{First[0]}\n{Intermediate}", $"{Second[0]}\n{Second[1]}\n{Intermediate}"]);

        Assert.That(bundle.Split(Intermediate), Has.Length.EqualTo(2));
        Assert.That(
            CertificateBundle.Split(bundle),
            Is.EqualTo([$"{First[0]}\n{Intermediate}\n{First[1]}\n", $"{Second[0]}\n{Intermediate}\n{Second[1]}\n"])
        );
    }

    [Test]
    public void The_alert_and_the_metrics_follow_the_certificate_that_expires_first()
    {
        var certificate = new FakeCertificate { Pem = string.Join('\n', [.. First, .. Second]) };

        Assert.That(certificate.LifetimeMs(), Is.EqualTo(3 * 86_400_000L));
        Assert.That(certificate.EndsUnixMs(), Is.EqualTo(new FakeCertificate { Pem = Second[0] }.EndsUnixMs()));
    }
}
