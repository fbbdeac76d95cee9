using NexaLoak.Orchestrator;
using NexaLoak.Orchestrator.Features.Secrets;
using NexaLoak.Orchestrator.Sealing;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Secrets;

[Parallelizable(ParallelScope.All)]
public sealed class DomainCertificateRulesTests
{
    [Test]
    public void A_certificate_that_no_client_accepts_is_refused()
    {
        foreach ((string pem, string refusal) in TestCertificates.Bad)
        {
            Assert.That(() => Require(pem), Throws.TypeOf<OperatorException>().With.Message.Contains(refusal));
        }
    }

    [TestCase(TestCertificates.Domain)]
    [TestCase("*.example.com")]
    public void A_valid_one_is_accepted(string name) => Assert.That(() => Require(TestCertificates.Create(name)), Throws.Nothing);

    [Test]
    public void A_pending_value_can_be_unsealed_under_its_stored_name()
    {
        var key = StateKey.Create(1);
        Assert.That(key.Unseal(key.Seal([7], "c", "domain-tls"), "c", "domain-tls.candidate"), Is.EqualTo(new byte[] { 7 }));
    }

    [Test]
    public void A_certificate_must_cover_every_name_that_users_may_hold() =>
        Assert.That(
            () =>
                DomainCertificateRules.Require(
                    SelfSigned.Pem("site", "go.example.org"),
                    ["go.example.org", "vpn.example.com"],
                    DateTimeOffset.UtcNow
                ),
            Throws.TypeOf<OperatorException>().With.Message.Contains("does not cover vpn.example.com")
        );

    private static string Require(string pem) => DomainCertificateRules.Require(pem, [TestCertificates.Domain], DateTimeOffset.UtcNow);
}
