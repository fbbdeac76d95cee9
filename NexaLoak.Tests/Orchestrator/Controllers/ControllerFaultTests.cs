using System.Net;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Demo.Emulators.Cloudflare;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Tests.Orchestrator.Vpn;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Controllers;

/// <summary>A voter and an exit node with real engines, all of whose controllers fail while users download.</summary>
[Platform(Include = "Linux", Reason = "Each server needs an address of 127.0.0.0/8 to itself.")]
[NonParallelizable] // Its nodes turn on the Raft metrics of the whole process, which tests of allocations would notice.
[Long]
internal sealed class ControllerFaultTests
{
    [Test]
    public async Task Every_controller_throws_while_downloads_continue()
    {
        V2Ray.Require();
        Prerequisites.Program("/usr/sbin/haproxy");
        await using CloudflareEmulator cloud = await Alone.StartCloudAsync();
        using var files = new FleetFiles(plan => Alone.Reaching(cloud, plan) with { VpnPort = Alone.FreePort() });
        files.Edit(root => HostedNode.EnableEverything(root, files.Root));
        using var source = new ByteSource();

        // Some controllers complete right after the start, so all are made to fail there first.
        await using var voter = new HostedNode(files.Config);
        await FailAsync(voter.Controllers, voter.StartAsync);
        await SetDocumentAsync(files, source);
        await using var exit = new HostedNode(await JoinAsync(files));
        await FailAsync(exit.Controllers, exit.StartAsync);
        Controller[] all = [.. voter.Controllers, .. exit.Controllers];
        Assert.That(all.Select(controller => controller.Name).Distinct(), Is.EquivalentTo(ControllerArchitectureTests.AllControllers));

        using HeldDownload first = await DownloadAsync(voter),
            second = await DownloadAsync(exit);
        string[] children = Children(voter, exit);
        await FailAsync([.. all.Where(controller => !controller.IsComplete)], () => Task.CompletedTask);
        await Task.WhenAll(first.ContinueAsync(), second.ContinueAsync());
        await AssertReportedAsync(files, voter, exit);

        await Eventually.Holds(() => all.All(controller => controller.Health.DegradedSince is null), "all controllers recover");
        await Eventually.Holds(() => voter.Status.Degraded is [], "the exit node reports its recovery");
        await Task.WhenAll(first.ContinueAsync(), second.ContinueAsync());
        Assert.That(Children(voter, exit), Is.EqualTo(children), "no engine or proxy was restarted");
        Assert.That(all.Select(controller => controller.Health.LastError), Is.All.TypeOf<InjectedException>());
        Assert.That((voter.IsStopping, exit.IsStopping), Is.EqualTo((false, false)));
    }

    private static async Task FailAsync(IReadOnlyList<Controller> controllers, Func<Task> then)
    {
        var error = new InjectedException();
        await Task.WhenAll(controllers.Select(controller => controller.WatchAsync(Task.FromException(error), CancellationToken.None)));
        await then();
        foreach (Controller controller in controllers)
        {
            await Eventually.Holds(() => controller.Health.LastError == error || controller.IsComplete, $"{controller.Name} fails");
        }
    }

    // A report can be overtaken by the recovery on a slow machine, so the two controllers keep failing until it is seen.
    private static async Task AssertReportedAsync(FleetFiles files, HostedNode voter, HostedNode exit)
    {
        const string Name = "AddressTaker";
        Controller[] failing = [.. voter.Controllers.Concat(exit.Controllers).Where(controller => controller.Name == Name)];
        using var http = new HttpClient { BaseAddress = files.Api };
        await Eventually.HoldsAsync(
            async () =>
            {
                await FailAsync([.. failing.Where(controller => controller.Health.DegradedSince is null)], () => Task.CompletedTask);
                string[] metrics = (await http.GetStringAsync("metrics")).Split('\n');
                return ((string[])["n1", "n2"]).All(server =>
                    voter.Status.Degraded!.Any(one => (one.Server, one.Controller) == (server, Name))
                    && metrics.Contains($"nexaloak_controller_degraded{{controller=\"{Name}\",server=\"{server}\"}} 1")
                );
            },
            "the voter's status and metrics show the degraded controllers of both servers"
        );
    }

    private static async Task SetDocumentAsync(FleetFiles files, ByteSource source)
    {
        JsonObject document = V2Ray.Document();
        document["outbounds"]![0]!["settings"] = new JsonObject { ["redirect"] = source.Place };
        string file = Path.Combine(files.Root, "document.json");
        await File.WriteAllTextAsync(file, document.ToString());
        await RunUntilSuccessAsync("vpn", "set", file, "--config", files.Config);
    }

    private static async Task<string> JoinAsync(FleetFiles files)
    {
        string token = await RunUntilSuccessAsync("join-token", "--config", files.Config),
            directory = Path.Combine(files.Fleet, "n2");
        ProgramResult joined = await ProgramRun.RunAsync("join", token, "--address", "127.0.0.2", "--out", directory, "--no-start");
        joined.Require();

        string config = Path.Combine(directory, "nexaloak.json");
        JsonNode root = JsonNode.Parse(await File.ReadAllTextAsync(config))!;
        root["runtimeDirectory"] = Path.Combine(files.Root, "run2");
        root["api"]!["listen"] = $"127.0.0.2:{files.Api.Port}";
        await File.WriteAllTextAsync(config, root.ToJsonString());
        return config;
    }

    private static async Task<string> RunUntilSuccessAsync(params string[] arguments)
    {
        ProgramResult? result = null;
        await Eventually.HoldsAsync(async () => (result = await ProgramRun.RunAsync(arguments)).ExitCode == 0, $"{arguments[0]} succeeds");
        return string.Join('\n', result!.Output);
    }

    private static async Task<HeldDownload> DownloadAsync(HostedNode node)
    {
        var server = new IPEndPoint(node.Configuration.Address, node.Configuration.Vpn.Port);
        await Eventually.Holds(() => node.Status.Vpn is { DocumentVersion: 1 }, "the engine has passed its trial");
        await Eventually.HoldsAsync(() => ByteSource.TryGetAsync(server, V2Ray.User, 1), "the engine serves");
        var download = new HeldDownload();
        await download.StartAsync(server);
        return download;
    }

    // Each file holds the process ID and the start time of a child.
    private static string[] Children(HostedNode voter, HostedNode exit) =>
        [
            File.ReadAllText(Path.Combine(voter.Configuration.DataDirectory, "vpn.pid")),
            File.ReadAllText(Path.Combine(voter.Configuration.DataDirectory, "edge", "haproxy.pid")),
            File.ReadAllText(Path.Combine(exit.Configuration.RuntimeDirectory, "vpn.pid")),
        ];

    private sealed class InjectedException() : Exception("Injected by the test.");
}
