using System.Diagnostics;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator;
using NexaLoak.Orchestrator.Api.Operator;
using NexaLoak.Orchestrator.Recovery;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NUnit.Framework;
using NUnit.Framework.Interfaces;

namespace NexaLoak.Tests.Released;

/// <summary>Base of the tests that run a stored fleet of a release in a sandbox, with an emulated Cloudflare and a website.</summary>
internal abstract class SandboxedFleetTests(string version, string archive = "fleet.tar.gz")
{
    protected static readonly string[] Voters = ["n1", "n2", "n3"];

    private const string Page = "the whole page";
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(300);

    private readonly Dictionary<string, (IReadOnlyList<string> Program, ProgramRun Run)> _nodes = [];
    private int _clientPort = 20_000;

    protected static IReadOnlyList<string> Current => ProgramRun.Nexaloak;

    protected string Version => version;

    /// <summary>The kinds of commands that the stored fleet has agreed on.</summary>
    protected IEnumerable<uint> StoredKinds => KindsIn("fleet.backup");

    /// <summary>Whether today's version has commands that wait for <c>upgrade finish</c>.</summary>
    protected bool NeedsFinish => !CommandKinds.Known.IsSubsetOf(StoredKinds);

    protected ReleasedFleet Files { get; private set; } = null!;

    protected Sandbox Sandbox { get; private set; } = null!;

    [SetUp]
    public async Task OpenSandbox()
    {
        _nodes.Clear();
        Files = new ReleasedFleet(Version, archive);
        Sandbox = new Sandbox();
        await Sandbox.OpenAsync();
        await RequireAsync("v2ray", "curl", "python3", "dig");
        Files.RenewWhatExpired();
        string token = (await File.ReadAllTextAsync(Files.PathOf("n1/cloudflare.token"))).Trim();
        ProgramRun cloudflare = Sandbox.Start(
            [.. Current, "emulate", "cloudflare", "--zone", "example.com", "--token", token, "--api-port", "7300", "--dns-port", "7353"]);
        await File.WriteAllTextAsync(Files.PathOf("index.html"), Page);
        Sandbox.Start("python3", "-m", "http.server", "--directory", Files.PathOf(""), "8080");
        await Eventually.Holds(() => cloudflare.Output.Count > 1, "the emulator listens");
    }

    [TearDown]
    public async Task CloseSandbox()
    {
        if (TestContext.CurrentContext.Result.Outcome.Status == TestStatus.Failed)
        {
            foreach ((string node, (_, ProgramRun run)) in _nodes)
            {
                await TestContext.Out.WriteLineAsync(string.Join('\n', [$"{node}:", .. run.Output.Concat(run.Errors).TakeLast(15)]));
            }
        }

        await Sandbox.DisposeAsync();
        Files.Dispose();
    }

    /// <summary>Waits until a check finds no problem. A node that does not answer yet counts as one.</summary>
    protected static async Task SettlesAsync(string what, Func<Task<IEnumerable<string>>> findProblems)
    {
        for (long began = Stopwatch.GetTimestamp(); ; await Task.Delay(PollInterval))
        {
            string problems;
            try
            {
                problems = string.Join('\n', (await findProblems()).Distinct());
            }
            catch (OperatorException error)
            {
                problems = error.Message;
            }

            if (problems.Length == 0)
            {
                return;
            }

            Assert.That(Stopwatch.GetElapsedTime(began), Is.LessThan(Eventually.Limit), $"{what}: {problems}");
        }
    }

    protected static Task HoldsAsync(string what, Func<Task<bool>> condition) =>
        SettlesAsync(what, async () => await condition() ? [] : ["not reached"]);

    protected IEnumerable<uint> KindsIn(string backup) =>
        OpenedBackup.Read(Files.PathOf(backup), RecoveryFile.Read(Files.PathOf("backup.key")), "--key").Content.State.AgreedKinds;

    protected async Task RequireAsync(params string[] programs)
    {
        foreach (string program in programs)
        {
            Prerequisites.Require((await Sandbox.RunAsync(["which", program])).ExitCode == 0, program);
        }
    }

    /// <summary>Runs nodes with a program, stopping each first if it runs, and waits until they are up to date.</summary>
    protected async Task ServeAsync(IReadOnlyList<string> program, params string[] nodes)
    {
        foreach (string node in nodes)
        {
            if (_nodes.TryGetValue(node, out var running))
            {
                Assert.That((await Sandbox.StopAsync(running.Run)).ExitCode, Is.Zero, $"{node} stops cleanly");
            }

            _nodes[node] = (program, Sandbox.Start([.. PrefixFor(node), .. program, "serve", "--config", Files.ConfigurationOf(node)]));
        }

        foreach (string node in nodes)
        {
            await HoldsAsync($"{node} is ready", async () => (bool)(await GetAsync(node, "status"))["ready"]!);
        }
    }

    protected async Task KillAsync(string node)
    {
        await Sandbox.StopAsync(_nodes[node].Run, "KILL");
        _nodes.Remove(node);
    }

    /// <summary>The command prefix that enters the node's network.</summary>
    protected virtual string[] PrefixFor(string node) => [];

    protected IReadOnlyList<string> ProgramOf(string node) => _nodes[node].Program;

    /// <summary>A command line of the version that the node runs.</summary>
    protected string[] CommandAt(string node, string command) =>
        [.. ProgramOf(node), .. command.Split(' '), "--config", Files.ConfigurationOf(node)];

    protected Task<string> RunAsync(string node, string command) => Sandbox.OutputOfAsync(CommandAt(node, command));

    protected async Task<JsonNode> GetAsync(string node, string route)
    {
        using var client = new OperatorClient(Files.PathOf($"{node}/data")) { WantsJson = true };
        return JsonNode.Parse(await client.GetAsync(route, CancellationToken.None))!;
    }

    protected async Task<string> IdOfAsync(string node, string user) => (string)(await GetAsync(node, $"users/one?name={user}"))["id"]!;

    protected async Task<string> CurlAsync(params string[] arguments) =>
        string.Join('\n', (await Sandbox.RunAsync(["curl", "--silent", "--max-time", "10", .. arguments])).Output);

    protected Task PublishesAsync(params string[] addresses) => HoldsAsync($"DNS names {string.Join(", ", addresses)}", async () =>
        (await Sandbox.RunAsync("dig", "+short", "@127.0.0.1", "-p", "7353", "vpn.example.com")).Output.ToHashSet().SetEquals(addresses));

    /// <summary>Waits until a V2Ray client loads the page through a server.</summary>
    protected async Task ServesAsync(string address, string id)
    {
        string client = await StartClientAsync(address, id);
        await HoldsAsync($"{address} serves {id}", async () => await CurlAsync(client) == Page);
    }

    /// <summary>Starts a V2Ray client, and returns the URL that leads through it.</summary>
    protected async Task<string> StartClientAsync(string address, string id)
    {
        int port = ++_clientPort;
        string file = Files.PathOf($"client-{port}.json");
        await File.WriteAllTextAsync(file, $$"""
            {
              "inbounds": [{ "port": {{port}}, "protocol": "dokodemo-door", "settings": { "address": "site.test", "port": 80 } }],
              "outbounds": [{
                "protocol": "vless",
                "settings": { "vnext": [{ "address": "{{address}}", "port": 443, "users": [{ "id": "{{id}}", "encryption": "none" }] }] },
                "streamSettings": { "security": "tls", "tlsSettings": { "serverName": "vpn.example.com", "allowInsecure": true } }
              }]
            }
            """);
        ProgramRun client = Sandbox.Start("v2ray", "-config", file);
        await Eventually.Holds(() => client.Output.Any(line => line.EndsWith("started", StringComparison.Ordinal)), "the client listens");
        return $"http://127.0.0.1:{port}/";
    }
}
