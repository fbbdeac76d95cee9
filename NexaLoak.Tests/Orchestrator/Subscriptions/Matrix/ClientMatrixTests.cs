using System.Diagnostics;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Links;
using NexaLoak.Tests.Orchestrator.Vpn;
using NexaLoak.Tests.Orchestrator.Xray.Profiles;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Subscriptions.Matrix;

/// <summary>Every link and profile entry of a real node, through real clients. docs/guides/clients.md names the versions.</summary>
[Platform("Linux")]
[Parallelizable(ParallelScope.All)]
public sealed class ClientMatrixTests
{
    // Far more than all headers together, so that the quota is not reached if one download goes uncounted.
    private static readonly string Body = string.Concat(Enumerable.Range(0, 1 << 15).Select(number => $"{number:x4}"));

    private static readonly TimeSpan DownloadTimeout = TimeSpan.FromSeconds(15);

    // VMess and Shadowsocks refuse by staying silent.
    private static readonly TimeSpan RefusalTimeout = TimeSpan.FromSeconds(3);

    [Long]
    [TestCase("v2ray", "v2ray")]
    [TestCase("v2ray", "xray sing-box")]
    [TestCase("v2ray", "mihomo")]
    [TestCase("xray", "xray sing-box")]
    [TestCase("xray", "mihomo")]
    public async Task Every_entry_passes_bytes_until_the_quota_is_used_up_or_the_user_is_removed(string engine, string clientNames)
    {
        Core server = Core.Require(engine);
        Core[] cores = [.. clientNames.Split(' ').Select(Core.Require)];
        await using MatrixNode node = await MatrixNode.StartAsync(server, Body);
        await node.WaitAsync();
        IReadOnlyList<string> report = await node.RunAsync("vpn", "set", node.Document);
        IReadOnlyList<string> printed = await node.RunAsync("users", "add", "anna");
        Handout whole = await node.SubscribeAsync(printed[0]);
        string id = new Uri(whole.Links.First(link => link.StartsWith("vless:", StringComparison.Ordinal))).UserInfo;

        // It prints "Mihomo Meta v1.19.2 linux …", and sends that version in its user agent.
        string agent = cores[0].IsClash
            ? $"clash.meta/{(await ProgramRun.RunCommandAsync([cores[0].Program, "-v"])).Text.Split(' ')[2]}"
            : "";
        Handout handout = Derive(engine, await File.ReadAllTextAsync(node.Document), node.PortFor(MatrixNode.ServicePort), id, agent);
        Assert.That(whole.Links.Select(WithoutTitle), Is.SupersetOf(handout.Links.Select(WithoutTitle)), "the node serves these entries");
        Assert.That(whole.Links, Has.Count.GreaterThan(handout.Links.Count), "there are entries by name");
        string[] links = [.. printed.Where(line => line.Split("://") is [not "https", _])];

        int inbounds = JsonNode.Parse(MatrixNode.Template(engine))!["inbounds"]!.AsArray().Count;
        Assert.That(
            report.Where(line => line.StartsWith("  link          yes", StringComparison.Ordinal)).ToArray(),
            Has.Length.EqualTo(inbounds)
        );
        Assert.That(report.Any(line => line.StartsWith("Engine warning: REALITY", StringComparison.Ordinal)), Is.EqualTo(engine == "xray"));
        int paths = inbounds + report.Count(line => line.StartsWith("  path ", StringComparison.Ordinal));
        Assert.That((links.Length, handout.Links.Count), Is.EqualTo((paths, paths)));
        Assert.That(whole.SingBox.ToJsonString(), Does.Contain("203.0.113.0/24"), "the direct list");
        Assert.That(await node.RunAsync("vpn", "show"), Has.None.Contains("\"nexaloak\""));

        MatrixClient[] clients = [.. cores.Select(core => new MatrixClient(core, links, handout, node.Folder))];
        try
        {
            await ExpectAsync(node, clients, passes: true);
            await TestContext.Out.WriteLineAsync(
                string.Join('\n', clients.SelectMany(client => client.Entries).Select(one => $"ok {one.Name}"))
            );

            await node.RunAsync(
                "users",
                "edit",
                "anna",
                "--quota",
                $"{clients.Sum(client => client.Entries.Count) * Body.Length / 1024}KB"
            );
            await Eventually.Holds(
                () => node.Log.Any(line => line.Contains("users: 0 added", StringComparison.Ordinal)),
                "all downloads are counted, so that the quota is used up"
            );
            await ExpectAsync(node, clients, passes: false);

            await node.RunAsync("users", "edit", "anna", "--quota", "1GB");
            await ExpectAsync(node, clients, passes: true);

            await node.RunAsync("users", "remove", "anna");
            await ExpectAsync(node, clients, passes: false);
        }
        finally
        {
            Array.ForEach(clients, client => client.Dispose());
        }

        Assert.That(node.Log, Has.None.Contains("Restarting the VPN service"), "users change without a restart");
        GoldenFile.Check($"matrix-{engine}.txt", WithRecordedKey(node.Normalize(handout.Record()), id));
    }

    // The user's key for Shadowsocks 2022 is a hash of the random UUID.
    private static string WithRecordedKey(string text, string id)
    {
        const string Cipher = "2022-blake3-aes-256-gcm";
        (string key, string recorded) = (Shadowsocks2022.KeyOf(id, Cipher), Shadowsocks2022.KeyOf(MatrixNode.RecordedId, Cipher));
        return text.Replace($"{Uri.EscapeDataString(key)}@", $"{Uri.EscapeDataString(recorded)}@").Replace(key, recorded);
    }

    // The test above compares the same files with what has just passed bytes.
    [TestCase("v2ray")]
    [TestCase("xray")]
    public void The_entries_are_those_that_passed_with_real_clients(string engine)
    {
        Handout handout = Derive(engine, MatrixNode.Template(engine), MatrixNode.ServicePort, MatrixNode.RecordedId);

        GoldenFile.Check($"matrix-{engine}.txt", handout.Record());
        SingBoxReader.Check(handout.SingBox);
        ClashReader.Check(handout.Clash.ToJsonString());
    }

    private static string WithoutTitle(string link) => LinkImporter.Import(link).With("tag", "any").ToJsonString();

    private static Handout Derive(string engine, string config, int port, string id, string clashAgent = "")
    {
        JsonObject root = OperatorDocument.Parse(config, engine).ToJson();
        Placeholders.Fill(root, name => name switch
            {
                "address" => "127.0.0.1",
                "port" => $"{port}",
                _ => MatrixNode.Keys.GetValueOrDefault(name.Split(':')[^1], $"${{{name}}}"),
            });
        IReadOnlyList<ClientServer> servers = ClientServer.In(
            root,
            new FleetUser
            {
                Name = "anna",
                Number = 1,
                Id = id,
            },
            "127.0.0.1",
            SiteCertificate.Domain,
            "n1",
            ServerEngine.Of(Enum.Parse<EngineKind>(engine, ignoreCase: true), engine == "xray" ? "26.7.28" : "4.34.0")
        );
        return Handout.WithEach(servers, DirectSites.In(root), clashAgent);
    }

    // Only the entries that differ are tried again, so each one that passes downloads once.
    private static async Task ExpectAsync(MatrixNode node, MatrixClient[] clients, bool passes)
    {
        long began = Stopwatch.GetTimestamp();
        (string Name, int Port)[] left = [.. clients.SelectMany(client => client.Entries)];
        Assert.That(clients.Select(client => client.Entries), Has.All.Not.Empty);
        while (left.Length > 0)
        {
            string?[] bodies = await Task.WhenAll(
                left.Select(one => Website.GetAsync(one.Port, passes ? DownloadTimeout : RefusalTimeout))
            );
            left = [.. left.Where((_, index) => bodies[index] != (passes ? Body : null))];
            Assert.That(
                !clients.Any(client => client.HasExited) && (left.Length == 0 || Stopwatch.GetElapsedTime(began) < Eventually.Limit),
                $"These should {(passes ? "pass" : "be refused")}: {string.Join(", ", left.Select(one => one.Name))}\n"
                    + string.Join('\n', clients.SelectMany(client => client.Log).Concat(node.Log.TakeLast(20)))
            );
        }
    }
}
