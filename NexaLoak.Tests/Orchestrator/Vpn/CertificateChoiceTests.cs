using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Builder;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Subscriptions.Site;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Features.Vpn.Engines;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Processes;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Server;
using NexaLoak.Tests.Orchestrator.Certificates;
using NexaLoak.Tests.Orchestrator.Subscriptions.Site;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Vpn;

/// <summary>Which certificate the real engines and the site show for a client's server name.</summary>
[Parallelizable]
[Slow]
internal sealed class CertificateChoiceTests
{
    private const string Main = "vpn.example.com *.vpn.example.com";
    private const string Standby = "go.example.org *.go.example.org";
    private const string Parent = "example.org *.example.org";
    private const string Shared = $"{Main} {Standby} old.example.net";

    private static readonly Dictionary<string, string> Expected = new()
    {
        [""] = Main,
        ["unknown.example.net"] = Main,
        ["vpn.example.com"] = Main,
        ["de.vpn.example.com"] = Main,
        ["go.example.org"] = Standby,
        ["GO.example.org"] = Standby,
        ["de.go.example.org"] = Standby,
        ["example.org"] = Parent,
        ["old.example.net"] = Shared,
    };

    [TestCase("v2ray")]
    [TestCase("xray")]
    public async Task The_engine_shows_each_name_its_own_and_anyone_else_that_of_the_main_name(string name)
    {
        string program = Prerequisites.Program(name);
        using SiteFiles files = CreateFiles();
        using var launcher = new ChildLauncher();
        var settings = new VpnSettings(Alone.FreePort()) { Engine = name == "xray" ? EngineKind.Xray : EngineKind.V2Ray };
        var shelf = new EngineShelf(settings, files.Server, launcher, new FleetState());
        var certificate = new CertificateFile(files.Server, files.Certificate);
        var configurator = new VpnConfigurator(settings, files.Server, launcher, shelf, certificate, TimeProvider.System);
        const string Template = """
            { "inbounds": [{ "listen": "127.0.0.1", "port": "${port}", "protocol": "vless", "settings": { "decryption": "none" },
                "streamSettings": { "security": "tls",
                  "tlsSettings": { "certificates": [{ "certificateFile": "${tls}", "keyFile": "${tls}" }] } } }],
              "outbounds": [{ "protocol": "freedom" }] }
            """;
        string file = Path.Combine(files.Server.RuntimeDirectory, "engine.json");
        await File.WriteAllTextAsync(file, configurator.Merge(OperatorDocument.Parse(Template, "test"), ["10.0.0.0/8"], FleetData.Empty));

        using ProgramRun engine = ProgramRun.StartCommand(program, "-config", file);
        await Eventually.Holds(() => engine.HasExited || engine.Text.Contains(" started", StringComparison.Ordinal), "the engine starts");

        Assert.That(engine.HasExited, Is.False, engine.Text + engine.ErrorText);
        await AssertChoiceAsync(settings.Port);
    }

    [Test]
    public async Task So_does_the_site()
    {
        using SiteFiles files = CreateFiles();
        int port = Alone.FreePort();
        SiteSettings settings = SiteSettings.In(files.Merge($$"""{ "port": {{port}}, "listen": "127.0.0.1" }""").ToJsonString())!;
        await using WebApplication site = SiteServer.Build(settings, _ => { });
        await site.StartAsync();

        await AssertChoiceAsync(port);
    }

    [Test]
    public void After_a_reboot_only_the_same_set_of_certificates_restores_the_files_of_a_config()
    {
        using SiteFiles files = CreateFiles();
        var certificate = new CertificateFile(files.Server, files.Certificate);
        string configuration = files.Merge().ToJsonString();
        string[] needed = SiteSettings.In(configuration)!.CertificateFiles();
        Array.ForEach(needed, File.Delete);

        Assert.That(certificate.IsUsedBy(configuration), Is.True);
        certificate.Provide();
        Assert.That(needed, Has.Length.EqualTo(4).And.All.Exist);

        files.Certificate.Pem = CertificateBundle.Split(files.Certificate.Pem)[0];
        Assert.That(certificate.IsUsedBy(configuration), Is.False);
    }

    // In the worst order, as in the middle of the change to separate certificates.
    private static SiteFiles CreateFiles()
    {
        var ca = new ScriptedAuthority(TimeProvider.System);
        var files = new SiteFiles();
        files.Certificate.Pem = string.Concat(
            from names in (string[])[Shared, Parent, Standby, Main]
            select ca.CreateWithKey(DateTimeOffset.UtcNow.AddDays(-1), names.Split(' '))
        );
        return files;
    }

    private static async Task AssertChoiceAsync(int port)
    {
        Dictionary<string, string> shown = [];
        foreach (string name in Expected.Keys)
        {
            using var client = new TcpClient();
            await client.ConnectAsync(IPAddress.Loopback, port);
            await using var tls = new SslStream(client.GetStream());
            var options = new SslClientAuthenticationOptions { TargetHost = name, AllowTlsResume = false };
            options.RemoteCertificateValidationCallback = (_, certificate, chain, _) =>
            {
                shown[name] = string.Join(' ', DomainCertificates.NamesOf((X509Certificate2)certificate!));
                return chain!.ChainPolicy.ExtraStore.All(sent => sent.Equals(certificate));
            };
            await tls.AuthenticateAsClientAsync(options);
        }

        Assert.That(shown, Is.EqualTo(Expected));
    }
}
