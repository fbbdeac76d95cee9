using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using NexaLoak.Orchestrator.Compatibility.EtherGuard;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Features.Certificates;
using NexaLoak.Orchestrator.Features.Secrets;
using NexaLoak.Orchestrator.Fleet.Secrets.Exposure;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Secrets;

internal sealed class SecretFingerprintsTests
{
    [TestCase("cloudflare", " a\n", "a")]
    [TestCase("marzban", "a\nb", "a b")]
    [TestCase("acme", """{"authority":"https://ca.test","email":"x@ca.test","key":"a"}""", "a")]
    [TestCase("alerts", """{ "telegram": { "Token": "a", "chat": "1" }, "webhooks": ["b", "c",], "ping": "d" }""", "a b c d")]
    [TestCase("alerts", "{ // \"token\": \"old\"\n \"x\": \"// \\\"token\\\": \", /* \"ping\": \"old\" */ \"token\": \"a\" }", "a")]
    [TestCase("backup", """{ "key": "public", "upload": "https://me:pw@dav.test/kept" }""", "me:pw")]
    [TestCase("backup", """{ "key": "public", "upload": "https://dav.test/kept" }""", "")]
    [TestCase("observers", """[{ "token": "a" }, { "url": "https://o.test/?h={address}:{port}&v=2&k=0123456789ab" }]""", "a 0123456789ab")]
    [TestCase("clouds", "malformed", "malformed")]
    public void Only_the_credentials_of_a_secret_count(string name, string text, string values) =>
        AssertValues(name, text, values.Split(' ', StringSplitOptions.RemoveEmptyEntries));

    [Test]
    public void An_account_key_is_the_same_with_another_email_address()
    {
        var account = CertificateAccount.Create(new Uri("https://ca.test"), "");

        Assert.That(Of(account), Is.EqualTo(Of(account with { Email = "a@ca.test" })));
        Assert.That(Of(account), Is.Not.EqualTo(Of(CertificateAccount.Create(account.Authority, ""))));

        static ulong Of(CertificateAccount account) => Fingerprints.Unpack(SecretFingerprints.Of("acme", account.ToString())).Single();
    }

    [Test]
    public void A_cloud_config_has_tokens_and_scripts()
    {
        const string Config = """{ "clouds": [{ "hetzner": "a", "regions": ["fsn1"] }, { "vultr": "b" }, { "exec": "own.sh" }] }""";
        var bundle = new DocumentBundle(Config, new Dictionary<string, string> { ["own.sh"] = "script" });

        AssertValues("clouds", bundle.ToString(), "a", "b", "script");
    }

    [Test]
    public void The_manage_API_has_its_passwords() =>
        AssertValues("manage-api", ManageSettings.Parse("Passwords:\n  AddPeer: a\n  DelPeer: b:c\n").ToText(), "\"a\"", "\"b:c\"");

    [Test]
    public void A_certificate_that_was_renewed_with_the_same_key_is_unchanged()
    {
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256),
            other = ECDsa.Create(ECCurve.NamedCurves.nistP256);

        ulong first = Issue(key);

        Assert.That(first, Is.EqualTo(Issue(key)).And.Not.EqualTo(Issue(other)));

        static ulong Issue(ECDsa key)
        {
            var request = new CertificateRequest("CN=test", key, HashAlgorithmName.SHA256);
            using X509Certificate2 issued = request.CreateSelfSigned(DateTimeOffset.UtcNow, DateTimeOffset.UtcNow.AddDays(1));
            return Fingerprints.Unpack(SecretFingerprints.Of("domain-tls", issued.ExportCertificatePem())).Single();
        }
    }

    private static void AssertValues(string name, string text, params string[] values) =>
        Assert.That(Fingerprints.Unpack(SecretFingerprints.Of(name, text)), Is.EquivalentTo(values.Select(Fingerprints.Of)));
}
