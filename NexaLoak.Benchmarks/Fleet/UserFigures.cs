using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Api.Operator;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Demo;
using NexaLoak.Orchestrator.Demo.Emulators.Cloudflare;
using NexaLoak.Orchestrator.Demo.Processes;
using NexaLoak.Orchestrator.Features.ControlChannel.Joining;
using NexaLoak.Orchestrator.Features.Traffic;
using NexaLoak.Orchestrator.Fleet.Traffic;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Hosting;
using NexaLoak.Orchestrator.Processes;
using NexaLoak.Orchestrator.Protos;
using Raft.Core.Log;
using Raft.Storage.Faster;

namespace NexaLoak.Benchmarks.Fleet;

/// <summary>
/// What many users cost a fleet: real <c>nexaloak node serve</c> processes on loopback, a V2Ray each.
/// <c>users [--servers N] [--users N] [--idle SECONDS] [--program FILE]</c>
/// </summary>
internal sealed class UserFigures : IAsyncDisposable
{
    private const string Engine = "/usr/bin/v2ray";
    private const int MostServers = 60;
    private const double Kilo = 1_000;
    private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(10);

    private readonly ScratchFolder _scratch = new();
    private readonly ChildLauncher _launcher = new();
    private readonly List<Server> _servers = [];
    private readonly string? _program;

    private UserFigures(string? program) => _program = program;

    public static async Task<int> RunAsync(string[] args)
    {
        (int servers, int users, int idle, string? program) = (50, 10_000, 60, null);
        for (int i = 0; i + 1 < args.Length; i += 2)
        {
            bool isNumber = int.TryParse(args[i + 1], NumberStyles.None, CultureInfo.InvariantCulture, out int value) && value > 0;
            (servers, users, idle, program) = args[i] switch
            {
                "--servers" when isNumber && value <= MostServers => (value, users, idle, program),
                "--users" when isNumber && value <= UserCommands.MostUsers => (servers, value, idle, program),
                "--idle" when isNumber => (servers, users, value, program),
                "--program" => (servers, users, idle, Path.GetFullPath(args[i + 1])),
                _ => (0, 0, 0, null),
            };
        }

        if (servers == 0 || args.Length % 2 != 0)
        {
            await Console.Error.WriteLineAsync($"Usage: users [--servers 1..{MostServers}] [--users 1..{UserCommands.MostUsers}] [--idle SECONDS] [--program FILE]");
            return 2;
        }

        await using var figures = new UserFigures(program);
        await figures.MeasureAsync(servers, users, TimeSpan.FromSeconds(idle));
        return 0;
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        _servers.ForEach(server => server.Process.Dispose());
        _launcher.Dispose();
        await _scratch.DisposeAsync();
    }

    private async Task MeasureAsync(int count, int users, TimeSpan idle)
    {
        await using CloudflareEmulator emulator = await CloudflareEmulator.StartAsync(new CloudflareEmulatorOptions { ZoneName = "example.com" }, CancellationToken.None);
        await FoundAsync(LoopbackPlan.Create("figures", count, "vpn.example.com", emulator), count);
        await EachServesAsync(0);
        await IdleAsync($"{count} servers without users", idle);

        using var node = new OperatorClient(_servers[0].DataDirectory, Patience);
        string list = Path.Combine(_scratch.Path, "users.json");
        await File.WriteAllTextAsync(list, ListOf(users));
        double before = ProcessorSeconds();
        long begun = Stopwatch.GetTimestamp();
        await node.PostFileAsync("users/import", list, CancellationToken.None);
        Tell($"the fleet has {users} users", Stopwatch.GetElapsedTime(begun).TotalSeconds, "s");
        await EachServesAsync(users);
        Tell("each server lets them in", Stopwatch.GetElapsedTime(begun).TotalSeconds, "s");
        Tell("processor time for that, a server", (ProcessorSeconds() - before) / count, "s");

        ulong first = await AppliedAsync();
        await IdleAsync($"{count} servers with {users} users", idle);
        ulong last = await AppliedAsync();

        _servers.ForEach(server => server.Process.Kill());
        Tell("replicated meanwhile", await ReadLogAsync(first, last) / idle.TotalMinutes / Kilo, "KB a minute");
        Tell("replicated more if all users were active all the time", TrafficBytes(count, users) / Kilo, "KB a minute");

        begun = Stopwatch.GetTimestamp();
        await Task.WhenAll(_servers.Select(server => server.Process.StartAsync("readyz")));
        await EachServesAsync(users);
        Tell("after a restart of all servers at once each serves all users again", Stopwatch.GetElapsedTime(begun).TotalSeconds, "s");
        Tell("processor time for that, a server", ProcessorSeconds() / count, "s");
    }

    private async Task FoundAsync(FleetPlan plan, int count)
    {
        string folder = Path.Combine(_scratch.Path, "fleet");
        FleetFolder.Write(folder, plan);
        foreach (PlannedNode node in plan.Nodes)
        {
            Add(Path.Combine(folder, node.Name), node.Address, plan, votes: true);
        }

        await Task.WhenAll(_servers.Select(server => server.Process.StartAsync("readyz")));
        using var voter = new OperatorClient(_servers[0].DataDirectory);
        await voter.PostAsync("vpn?author=figures", Document, CancellationToken.None);
        while (_servers.Count < count)
        {
            int number = _servers.Count + 1;
            string own = Path.Combine(folder, $"n{number}");
            string text = await voter.PostAsync($"join-token?name=n{number}", "", CancellationToken.None);
            IPAddress address = LoopbackPlan.AddressOf(number);
            var files = new ServerFiles(own, _launcher);
            await files.WriteAsync(
                await new Joiner(JoinToken.TryParse(text, out JoinToken? token) ? token : throw new InvalidOperationException(text), new JoinWish("", address, 0, "", ""), files.PrepareKey(), "data")
                    .JoinAsync(CancellationToken.None),
                CancellationToken.None);
            Add(own, address, plan, votes: false);
            await _servers[^1].Process.StartAsync("readyz");
        }
    }

    private void Add(string folder, IPAddress address, FleetPlan plan, bool votes)
    {
        string file = Path.Combine(folder, FleetFolder.ConfigurationFile);
        JsonNode root = JsonNode.Parse(File.ReadAllText(file))!;
        (root["vpn"]!["run"], root["vpn"]!["program"], root["runtimeDirectory"]) = ("child", Engine, "run");
        File.WriteAllText(file, root.ToJsonString());
        var api = new IPEndPoint(address, plan.ApiPort);
        _servers.Add(new Server(new MeasuredNode(folder, api, _program), api, new IPEndPoint(address, plan.VpnPort), file, Path.Combine(folder, "data"), Path.Combine(folder, votes ? "data" : "run")));
    }

    // The node writes the file once the engine has them.
    private async Task EachServesAsync(int users)
    {
        long begun = Stopwatch.GetTimestamp();
        foreach (Server server in _servers)
        {
            string file = Path.Combine(server.ServiceFolder, "vpn.json");
            while (!File.Exists(file) || (await File.ReadAllTextAsync(file)).Split(FleetUsers.LabelPrefix).Length <= users || !await IsOpenAsync(server.Service))
            {
                server.Process.RequireRunning();
                await Task.Delay(Stopwatch.GetElapsedTime(begun) < Patience ? Poll : throw new InvalidOperationException($"{file} does not name all users."));
            }
        }
    }

    private static async Task<bool> IsOpenAsync(IPEndPoint service)
    {
        using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        try
        {
            await socket.ConnectAsync(service);
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }

    private async Task IdleAsync(string what, TimeSpan idle)
    {
        await Task.Delay(TimeSpan.FromSeconds(10));
        double[] cpu = await Task.WhenAll(_servers.Select(server => server.Process.CpuPercentAsync(idle)));
        double[] memory = [.. _servers.Select(server => server.Process.ResidentMiB)];
        Console.WriteLine(what);
        foreach (IGrouping<bool, (Server Server, int Number)> kind in _servers.Select((server, i) => (server, i)).GroupBy(one => one.server.Votes))
        {
            string name = kind.Key ? "that votes" : "without a vote";
            Tell($"  node {name}: resident memory", kind.Average(one => memory[one.Number]), $"MiB ({kind.Min(one => memory[one.Number]):0} to {kind.Max(one => memory[one.Number]):0})");
            Tell($"  node {name}: share of one core", kind.Average(one => cpu[one.Number]), $"% ({kind.Min(one => cpu[one.Number]):0.0} to {kind.Max(one => cpu[one.Number]):0.0})");
        }
    }

    private double ProcessorSeconds() => _servers.Sum(server => server.Process.ProcessorSeconds);

    private async Task<ulong> AppliedAsync()
    {
        using var client = new StatusClient(TimeSpan.FromSeconds(10));
        return (await client.GetAsync(new Uri($"http://{_servers[0].Api}/"), CancellationToken.None)).State.AppliedIndex;
    }

    private async Task<long> ReadLogAsync(ulong first, ulong last)
    {
        var entries = new List<Entry>();
        await using var log = FasterRaftStorage.Open(NodeServices.Storage(NodeConfigurationReader.Read(_servers[0].Configuration)));
        for (ulong next = first + 1; next <= last; next = entries[^1].Index + 1)
        {
            log.Read(next, last, 1 << 20, entries);
        }

        return entries.Sum(entry => (long)entry.Payload.Length);
    }

    // What the servers would tell of their traffic, each of its part of the users.
    private static double TrafficBytes(int servers, int users)
    {
        var random = new Random(1);
        var book = new TrafficBook([], (ulong)DateTimeOffset.UtcNow.ToUnixTimeMilliseconds(), _ => { });
        book.Add(500_000, [.. Enumerable.Range(1, users).Where(user => user % servers == 0).Select(user => ((ulong)user, (ulong)random.Next(10_000_000), (ulong)random.Next(100_000_000)))]);
        return new Command { RelayReport = new RelayReport { Node = "n10", Traffic = book.Next(ServerTraffic.None) } }.CalculateSize() * servers * (TimeSpan.FromMinutes(1) / TrafficReporter.Rest);
    }

    private static string ListOf(int users) => JsonSerializer.Serialize(new
    {
        users = Enumerable.Range(1, users).Select(number => new { username = $"user{number}", status = "active", proxies = new { vless = new { id = Guid.NewGuid() } } }),
    });

    private static void Tell(string what, double value, string unit) => Console.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{what,-72} {value,10:0.0} {unit}"));

    private const string Document = """
        {
          "log": { "loglevel": "warning" },
          "inbounds": [
            { "listen": "${address}", "port": "${port}", "protocol": "vless", "settings": { "clients": [{ "id": "${user}" }], "decryption": "none" } }
          ],
          "outbounds": [{ "protocol": "freedom" }]
        }
        """;

    private sealed record Server(MeasuredNode Process, IPEndPoint Api, IPEndPoint Service, string Configuration, string DataDirectory, string ServiceFolder)
    {
        public bool Votes => DataDirectory == ServiceFolder;
    }
}
