using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Demo.Events;
using NexaLoak.Orchestrator.Demo.Networks;
using NexaLoak.Orchestrator.Demo.Processes;
using NexaLoak.Orchestrator.Processes;

namespace NexaLoak.Orchestrator.Demo.Scenarios;

/// <summary>A server becomes a front door, by which users reach all others, and by a country's name those of the country. One that dies is passed over at once.</summary>
internal sealed class FrontDoor : IScenario
{
    private const string Country = "de";
    private const int Samples = 50;
    private static readonly IPAddress Door = IPAddress.Parse("127.0.2.1");
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan MostTrouble = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan Watched = TimeSpan.FromSeconds(6);

    /// <inheritdoc/>
    public string Name => "edge";

    /// <inheritdoc/>
    public async Task RunAsync(ScenarioContext context, CancellationToken cancellationToken)
    {
        DemoServer leader = await context.LeaderAsync(cancellationToken);
        if (leader.VpnKind != V2RayService.ServiceKind)
        {
            throw DemoException.NeedsV2Ray();
        }

        await UserDocument.SetAsync(leader, cancellationToken);
        Guid user = (await DemoUser.AddAsync(leader.DataDirectory, new UserRequest("Anna"), cancellationToken)).Id;
        DemoServer host = context.Fleet.Alive.First(server => server != leader);
        int port = await OpenAsync(context, host, cancellationToken);
        await ScenarioContext.CommandAsync(cancellationToken, "countries", "set", Country, "--config", leader.Configuration);

        await ReachAsync(user, "vpn.example.com", port, cancellationToken);
        await CompareAsync(context, user, leader, port, cancellationToken);
        await ExpectCountryAsync(context, user, host, port, cancellationToken);
        await LoseAsync(context, user, context.Fleet.Alive.First(server => server != leader && server != host), port, cancellationToken);
        await context.HealthyAsync(Deadline, cancellationToken);
    }

    private static async Task<int> OpenAsync(ScenarioContext context, DemoServer host, CancellationToken cancellationToken)
    {
        int port = FreePorts.Find([Door], count: 1)[0];
        JsonNode root = JsonNode.Parse(await File.ReadAllTextAsync(host.Configuration, cancellationToken))!;
        root["edge"] = new JsonObject { ["listen"] = $"{Door}:{port}", ["perClient"] = 100_000 };
        await context.CrashAsync(host, Deadline, cancellationToken);
        await File.WriteAllTextAsync(host.Configuration, root.ToJsonString(), cancellationToken);
        await context.Fleet.RestartAsync([host]);
        await context.HealthyAsync(Deadline, cancellationToken);
        return port;
    }

    private static Task ReachAsync(Guid user, string name, int port, CancellationToken cancellationToken) => NetworkFleet.ExpectAsync(
        $"a client gets through the edge proxy with the name {name}",
        async () => await ConnectAsync(user, name, Door.ToString(), port, cancellationToken) is not null, Deadline, cancellationToken);

    private static async Task CompareAsync(ScenarioContext context, Guid user, DemoServer server, int port, CancellationToken cancellationToken)
    {
        var direct = new List<double>();
        var through = new List<double>();
        for (int sample = 0; sample < Samples; sample++)
        {
            direct.Add(await ConnectAsync(user, "vpn.example.com", server.Address, server.VpnEndPoint.Port, cancellationToken)
                ?? throw new DemoException($"No client gets through {server.Name}."));
            through.Add(await ConnectAsync(user, "vpn.example.com", Door.ToString(), port, cancellationToken)
                ?? throw new DemoException("No client gets through the edge proxy."));
        }

        context.Fleet.Report(new NoteEvent(string.Create(
            CultureInfo.InvariantCulture,
            $"a new connection answers after {Median(direct):0.0} ms, and through the edge proxy after {Median(through):0.0} ms "
                + $"(medians of {Samples})")));
        static double Median(List<double> all) => all.Order().ElementAt(all.Count / 2);
    }

    private static async Task ExpectCountryAsync(ScenarioContext context, Guid user, DemoServer host, int port, CancellationToken cancellationToken)
    {
        string name = $"{Country}.vpn.example.com";
        string[] there = JsonElement.Parse(await ScenarioContext.CommandAsync(cancellationToken, "countries", "--json", "--config", host.Configuration)).EnumerateArray()
            .First(country => country.GetProperty("country").GetString() == Country).GetProperty("servers").EnumerateArray().Select(server => server.GetString()!).ToArray();
        await ReachAsync(user, name, port, cancellationToken);
        Dictionary<string, long> before = await CountAsync(host, cancellationToken);
        for (int sample = 0; sample < Samples; sample++)
        {
            await ReachAsync(user, name, port, cancellationToken);
        }

        Dictionary<string, long> after = await CountAsync(host, cancellationToken);
        string[] used = [.. after.Where(server => server.Value > before.GetValueOrDefault(server.Key)).Select(server => server.Key)];
        if (used.Except(there).Any() || used.Length == 0)
        {
            throw new DemoException(
                $"{name} is routed to {string.Join(", ", used)}, but the country's servers are {string.Join(", ", there)}.");
        }

        context.Fleet.Report(new NoteEvent($"the edge proxy routes {name} to {string.Join(", ", used)}"));
    }

    private static async Task LoseAsync(ScenarioContext context, Guid user, DemoServer victim, int port, CancellationToken cancellationToken)
    {
        long killed = Stopwatch.GetTimestamp();
        await context.KillAsync(victim);
        TimeSpan trouble = TimeSpan.Zero;
        int connected = 0;
        while (Stopwatch.GetElapsedTime(killed) < Watched)
        {
            bool isThrough = await ConnectAsync(user, "vpn.example.com", Door.ToString(), port, cancellationToken) is not null;
            trouble = isThrough ? trouble : Stopwatch.GetElapsedTime(killed);
            connected += isThrough ? 1 : 0;
        }

        context.Fleet.Report(new NoteEvent(string.Create(
            CultureInfo.InvariantCulture,
            $"{victim.Name} was killed: {connected} users have connected through the edge proxy since, and the last failure was "
                + $"{trouble.TotalMilliseconds:0} ms after the kill")));
        if (trouble > MostTrouble)
        {
            throw new DemoException($"The edge proxy routed users to {victim.Name} for {trouble.TotalSeconds:0.0} s after it was killed.");
        }

        await context.Fleet.RestartAsync([victim]);
    }

    private static async Task<Dictionary<string, long>> CountAsync(DemoServer host, CancellationToken cancellationToken) =>
        JsonElement.Parse(await ScenarioContext.CommandAsync(cancellationToken, "edge", "--json", "--config", host.Configuration)).EnumerateArray()
            .ToDictionary(server => server.GetProperty("server").GetString()!, server => server.GetProperty("total").GetInt64());

    // How many milliseconds it takes; null when nobody answers.
    private static async Task<double?> ConnectAsync(Guid user, string name, string address, int port, CancellationToken cancellationToken)
    {
        using var client = new LightClient { ServerName = name };
        long begun = Stopwatch.GetTimestamp();
        return await client.ConnectAsync(address, port, user, cancellationToken) ? Stopwatch.GetElapsedTime(begun).TotalMilliseconds : null;
    }
}
