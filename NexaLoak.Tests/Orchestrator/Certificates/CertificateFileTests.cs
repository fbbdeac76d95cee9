using NexaLoak.Orchestrator;
using NexaLoak.Orchestrator.Commands.Certificates;
using NexaLoak.Orchestrator.Contracts;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Certificates;

/// <summary>How <c>dns certificate follow</c> finds and watches the files that acme.sh and certbot renew.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
[Parallelizable(ParallelScope.All)]
internal sealed class CertificateFileTests : IDisposable
{
    private const string Address = ServedCertificateTests.Address;

    private readonly TempDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Test]
    public void The_search_takes_the_newest_full_chain_of_a_served_certificate_and_no_other_key()
    {
        var (stale, renewed, foreign) = (
            IssuedByCa.Create(Address, 2),
            IssuedByCa.Create(Address, 150),
            IssuedByCa.Create("bank.test", 150)
        );
        Write("cert/ip/fullchain.pem", stale.Chain);
        Write("cert/ip/privkey.pem", stale.Key);
        Write("cert/bank/both.pem", $"{foreign.Chain}\n{foreign.Key}");
        Write($"acme/ip_ecc/{Address}.cer", renewed.Chain);
        Write("acme/ip_ecc/ca.cer", foreign.Chain);
        string chain = Write("acme/ip_ecc/fullchain.cer", $"{renewed.Chain}\n{foreign.Chain}");
        string key = Write($"acme/ip_ecc/{Address}.key", renewed.Key);
        OtherCertificateResponse served = new([Address], default, "", InConfig: true, SelfSigned: false, Source: null);

        CertificatePair[] found = CertificatePair.Find([served], [PathOf("cert"), PathOf("missing"), PathOf("acme")]);

        Assert.That(found.Select(pair => (pair.ChainFile, pair.KeyFile)), Is.EqualTo([(chain, key)]));
    }

    [Test]
    public void The_units_watch_the_directory_of_certbots_links_and_quote_each_path()
    {
        var certificate = IssuedByCa.Create("old.example.org", 150);
        string key = Write("100% mine/key.pem", certificate.Key);
        Directory.CreateDirectory(PathOf("live"));
        File.CreateSymbolicLink(PathOf("live/fullchain.pem"), Write("archive/fullchain1.pem", certificate.Chain));
        var units = new FollowerUnits(CertificatePair.Read(PathOf("live/fullchain.pem"), key), "/usr/bin/nexaloak", "/etc/n.json");

        Dictionary<string, string> texts = units.Write();

        string escaped = PathOf("100%% mine/key.pem");
        Assert.That(texts[$"{units.Name}.path"], Does.Contain($"PathChanged={PathOf("live")}\nPathChanged={escaped}\n"));
        Assert.That(texts[$"{units.Name}.service"], Does.Contain($"import \"{PathOf("live/fullchain.pem")}\" \"{escaped}\" --followed"));
    }

    [Test]
    public void A_path_cannot_add_a_line_to_a_unit()
    {
        var certificate = IssuedByCa.Create(Address, 150);
        var pair = CertificatePair.Read(Write("a\nb.pem", $"{certificate.Chain}\n{certificate.Key}"), null);
        Assert.Throws<OperatorException>(() => new FollowerUnits(pair, "/usr/bin/nexaloak", "/etc/n.json").Write());
    }

    [TestCase("missing.pem", "key.pem", "missing.pem cannot be read, or holds no certificate")]
    [TestCase("key.pem", "chain.pem", "key.pem cannot be read, or holds no certificate")]
    [TestCase("chain.pem", "other.key", "other.key cannot be read, or does not hold the key")]
    [TestCase("chain.pem", ".", "does not hold the key")]
    public void A_wrong_file_is_named(string chain, string key, string refusal)
    {
        var certificate = IssuedByCa.Create(Address, 150);
        Write("chain.pem", certificate.Chain);
        Write("key.pem", certificate.Key);
        Write("other.key", IssuedByCa.Create(Address, 150).Key);
        Assert.That(
            Assert.Throws<OperatorException>(() => CertificatePair.Read(PathOf(chain), PathOf(key)))!.Message,
            Does.Contain(refusal)
        );
    }

    private string PathOf(string name) => Path.Combine(_directory.Path, name);

    private string Write(string name, string text)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(PathOf(name))!);
        File.WriteAllText(PathOf(name), text);
        return PathOf(name);
    }
}
