using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Features.Alerts;
using NexaLoak.Orchestrator.Features.Backups;
using NexaLoak.Orchestrator.Features.Bans;
using NexaLoak.Orchestrator.Features.Provisioning;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Hosting;
using NexaLoak.Orchestrator.Providers.Chats.Discord;
using NexaLoak.Orchestrator.Providers.Chats.Telegram;
using NexaLoak.Orchestrator.Providers.Clouds.DigitalOcean;
using NexaLoak.Orchestrator.Providers.Clouds.Exec;
using NexaLoak.Orchestrator.Providers.Clouds.Hetzner;
using NexaLoak.Orchestrator.Providers.Clouds.Vultr;
using NexaLoak.Orchestrator.Providers.Reach.CheckHost;
using NexaLoak.Orchestrator.Providers.Reach.Globalping;
using NexaLoak.Orchestrator.Providers.Reach.Url;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Fuzzing;

/// <summary>The node, cloud, observer, alert and backup configs.</summary>
public sealed class SettingsFuzzTests
{
    private const string NewerClouds = """
        { "clouds": [{ "name": "a", "hetzner": "token", "regions": ["fsn1"], "size": ["cx22", "cx32"] }],
          "limits": { "servers": 5, "deletionsPerHour": 2, "monthly": { "EUR": 50 } },
          "sshKeys": ["ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8g a"] }
        """;

    [Test]
    public void Node_configs()
    {
        using var folder = new TempDirectory();
        foreach (string name in (string[])["node.crt", "node.key", "ca.crt", "networks.tsv"])
        {
            File.WriteAllText(Path.Combine(folder.Path, name), "");
        }

        File.WriteAllText(Path.Combine(folder.Path, "cloudflare.token"), new string('t', 40));
        string file = Path.Combine(folder.Path, "nexaloak.json");
        Fuzzer.Run(400, new JsonMutator([Released("nexaloak")]).Next, input =>
        {
            File.WriteAllBytes(file, input);
            return NodeConfigurationReader.Read(file).Members.Count > 0;
        });
    }

    [Test]
    public void Cloud_configs()
    {
        using HttpClient http = Offline();
        var reader = new CloudDocument(
            FuzzFleet.Self,
            [new HetznerReader(http), new DigitalOceanReader(http), new VultrReader(http), new ExecReader()]
        );
        var files = new Dictionary<string, string> { ["mine.sh"] = "true" };
        Run([Released("clouds"), NewerClouds], text => reader.Read(new DocumentBundle(text, files).ToString()));
    }

    [Test]
    public void Bundles() => Run(["""{"document":"{}","files":{"a.sh":"true","b.sh":"false"}}"""], DocumentBundle.Parse);

    [Test]
    public void Observer_configs()
    {
        using HttpClient http = Offline();
        var time = new ManualTimeProvider();
        var reader = new ObservationDocument([
            new UrlSourceReader(http),
            new GlobalpingReader(http, time),
            new CheckHostReader(http, time),
        ]);
        Run([Released("observers")], text => reader.Read(text, FleetData.Empty));
    }

    [Test]
    public void Alert_configs()
    {
        using HttpClient http = Offline();
        var time = new ManualTimeProvider();
        Run([Released("alerts")], new AlertDocument([new TelegramReader(http, time), new DiscordReader(http, time)]).Read);
    }

    [Test]
    public void Backup_configs()
    {
        using ECDsa pair = Corpus.Key();
        string key = $"nexaloak-backup-{Base64Url.EncodeToString(pair.ExportSubjectPublicKeyInfo())}";
        Run([$$"""{"key":"{{key}}","everyHours":24,"keep":14,"upload":"https://backups.example.com/a"}"""], BackupPlanReader.Parse);
    }

    private static void Run(string[] corpus, Func<string, object> parse) =>
        Fuzzer.Run(400, new JsonMutator(corpus).Next, input => parse(Encoding.UTF8.GetString(input)) is not null);

    private static string Released(string name) => Corpus.Read($"../Released/a0c6518/configuration/{name}.json");

    // Parsing sends no request. This client could not send one either.
    private static HttpClient Offline() =>
        new(new SocketsHttpHandler { ConnectCallback = (_, _) => throw new InvalidOperationException("A parser opened a connection.") });
}
