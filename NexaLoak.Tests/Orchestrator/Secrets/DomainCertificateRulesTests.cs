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

    [Test]
    public void Several_certificates_are_accepted_if_each_is_valid_and_followed_by_its_key()
    {
        (string main, string standby) = (TestCertificates.Create("a.test"), TestCertificates.Create("b.test"));
        static string Set(string pem, bool isFinished = true) =>
            DomainCertificateRules.Require(pem, ["a.test", "b.test"], DateTimeOffset.UtcNow, allowsSeveral: isFinished);

        Assert.That(Set(standby + main), Is.EqualTo(standby + main));
        Assert.That(
            () => Set(main + standby, isFinished: false),
            Throws.TypeOf<OperatorException>().With.Message.Contains("upgrade finish")
        );
        Assert.That(() => Set(main + main), Throws.TypeOf<OperatorException>().With.Message.Contains("does not cover b.test"));
        Assert.That(
            () => Set(main + TestCertificates.Create("b.test", lastDay: -1)),
            Throws.TypeOf<OperatorException>().With.Message.Contains("expired at")
        );
        Assert.That(
            () => Set(string.Join('\n', (main + "\n" + standby).Split("\n\n").Reverse())),
            Throws.TypeOf<OperatorException>().With.Message.Contains("directly after")
        );
    }

    private static string Require(string pem) => DomainCertificateRules.Require(pem, [TestCertificates.Domain], DateTimeOffset.UtcNow);
}
