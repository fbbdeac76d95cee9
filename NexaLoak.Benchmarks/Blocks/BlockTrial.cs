using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using NexaLoak.Orchestrator.Demo.Chaos;
using NexaLoak.Orchestrator.Demo.Emulators.Clouds;
using NexaLoak.Orchestrator.Demo.Networks;
using NexaLoak.Orchestrator.Demo.Processes;
using NexaLoak.Orchestrator.Processes;

namespace NexaLoak.Benchmarks.Blocks;

/// <summary>
/// One block against a fleet with two providers and a standby name. With Globalping it has three voters, as from <c>nexaloak up</c>, and
/// otherwise a voter and a provisioned server.
/// </summary>
internal sealed class BlockTrial(string kind, string observer) : INetworkScenario
{
    /// <summary>In the line that ends the setup.</summary>
    public const string Ready = "both clients load pages";

    /// <summary>Precedes the result in its line.</summary>
    public const string Result = "measured: ";

    private const string Country = "XX";
    private const int UserNetwork = 11;

    // A name block misses a ClientHello whose name spans two packets.
    private const int PagesInARow = 3;

    // A new probe repeats its rounds quickly.
    private const int RoundsUntilUsualPace = 9;

    private static readonly TimeSpan SetUpTimeout = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(5);

    public static IReadOnlyList<string> Observers { get; } = ["url", "probe"];

    /// <summary>The further observers, each with its value of <c>up --observe</c>.</summary>
    public static IReadOnlyDictionary<string, string> Globalping { get; } =
        new Dictionary<string, string> { ["globalping1"] = "RU", ["globalping2"] = "IR,RU" };

    /// <summary>How long the fleet gets.</summary>
    public static TimeSpan Limit { get; } = TimeSpan.FromMinutes(25);

    /// <inheritdoc/>
    public string Name => $"{kind}/{observer}";

    private bool UsesGlobalping => Globalping.ContainsKey(observer);

    /// <inheritdoc/>
    public async Task RunAsync(NetworkFleet fleet, CancellationToken cancellationToken)
    {
        fleet.Prepare = DefaultFleet.RestoreDefaultsAsync;
        Machine users = await fleet.World.AttachAsync("users", UserNetwork, cancellationToken);
        await DefaultFleet.FoundAsync(fleet, voters: UsesGlobalping ? 3 : 1, cancellationToken);
        await using var first = new Provider(fleet, CloudCatalog.Hetzner, "fsn1", firstNetwork: 120);
        await using var second = new Provider(fleet, CloudCatalog.DigitalOcean, "ams3", firstNetwork: 160);
        await File.WriteAllTextAsync(Path.Combine(fleet.Folder, "set-up.sh"), "true\n", cancellationToken);
        JsonNode clouds = JsonNode.Parse("""{ "limits": { "servers": 5, "monthly": 100 }, "setUp": ["set-up.sh"] }""")!;
        clouds["clouds"] = new JsonArray(await first.OpenAsync(cancellationToken), await second.OpenAsync(cancellationToken));
        await DefaultFleet.ApplyAsync(fleet, clouds.ToJsonString(), ["clouds"], cancellationToken);

        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Task providing = Repeat.EveryAsync(
            1,
            () => Task.WhenAll(first.UpdateAsync(stop.Token), second.UpdateAsync(stop.Token)),
            stop.Token
        );
        Task measuring = MeasureAsync(fleet, users, stop.Token);
        await Task.WhenAny(providing, measuring);
        await stop.CancelAsync();
        await Task.WhenAll(providing, measuring);
    }

    private static async Task<string[]> ProblemsAsync(NetworkFleet fleet, CancellationToken cancellationToken) =>
        await NetworkFleet.AskAsync(fleet.Servers[0], "status", cancellationToken) is { } status
            ? [.. status.GetProperty("problems").EnumerateArray().Select(Describe)]
            : [];

    private static string Describe(JsonElement problem) => $"{problem.GetProperty("headline")}. {problem.GetProperty("you")}";

    private static Task ConnectAsync(PinnedClient client, string address, CancellationToken cancellationToken) =>
        NetworkFleet.ExpectAsync(
            $"a page loads through {address}",
            async () =>
            {
                await client.UpdateAsync(address, cancellationToken);
                await Task.Delay(TimeSpan.FromSeconds(1), cancellationToken);
                return await client.BrowseAsync(cancellationToken);
            },
            SetUpTimeout,
            cancellationToken
        );

    private async Task MeasureAsync(NetworkFleet fleet, Machine users, CancellationToken cancellationToken)
    {
        NetworkServer voter = fleet.Servers[0];
        if (!UsesGlobalping)
        {
            await voter.CommandAsync(cancellationToken, "provision", "--cloud", CloudCatalog.Hetzner);
        }

        await voter.CommandAsync(cancellationToken, "vpn", "rollout", "--wait");
        await NetworkFleet.ExpectAsync(
            "all servers are in DNS",
            () => Task.FromResult(DefaultFleet.Published(fleet).Length == (UsesGlobalping ? 3 : 2)),
            SetUpTimeout,
            cancellationToken
        );
        string victim = DefaultFleet.Published(fleet).First(address => address != voter.Machine.Address.ToString());
        await using var client = new PinnedClient(fleet, users, await fleet.AddUserAsync("anna", cancellationToken), 10_801);
        await using var neighbor = new PinnedClient(fleet, users, await fleet.AddUserAsync("boris", cancellationToken), 10_802);
        await ConnectAsync(client, victim, cancellationToken);
        await ConnectAsync(neighbor, voter.Machine.Address.ToString(), cancellationToken);

        fleet.Note(Ready);

        // The worst case: the block begins just after a round.
        var observed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using WebApplication service = await UrlObserver.StartAsync(users, () => observed.TrySetResult(), cancellationToken);
        await using var globalping = new GlobalpingObserver(users, () => observed.TrySetResult());
        await using ChildProcess? probe = UsesGlobalping ? null : await ObserveAsync(fleet, users, observed, cancellationToken);
        if (UsesGlobalping)
        {
            string config = await globalping.StartAsync(fleet, Globalping[observer], cancellationToken);
            await DefaultFleet.ApplyAsync(fleet, config, ["ban", "observers"], cancellationToken);
        }

        await observed.Task.WaitAsync(SetUpTimeout, cancellationToken);
        await Task.Delay(Pause, cancellationToken);
        await Task.WhenAll(client.BrowseAsync(cancellationToken), neighbor.BrowseAsync(cancellationToken));
        string[] usual = await ProblemsAsync(fleet, cancellationToken);
        await Censor.BlockAsync(fleet, kind, users, IPAddress.Parse(victim), cancellationToken);
        fleet.Note("the block begins");
        string times = await FollowAsync(fleet, client, neighbor, victim, [.. usual], cancellationToken);
        fleet.Note(UsesGlobalping ? $"{Result}{times}; {globalping.Service.MostTestsInAnHour} tests" : Result + times);
    }

    private async Task<ChildProcess?> ObserveAsync(
        NetworkFleet fleet,
        Machine users,
        TaskCompletionSource observed,
        CancellationToken cancellationToken
    )
    {
        string network = $"10.{UserNetwork}.0.0/16";
        string source = $$"""{ "name": "home", "network": "{{network}}", "country": "{{Country}}", "url": "{{UrlObserver.Url}}" }""";
        string config = $$"""{ "controls": ["{{Website.Place}}"], "observers": [{{(observer == "url" ? source : "")}}] }""";
        await DefaultFleet.ApplyAsync(fleet, config, ["ban", "observers"], cancellationToken);
        if (observer == "url")
        {
            return null;
        }

        string created = await fleet
            .Servers[0]
            .CommandAsync(cancellationToken, "ban", "probe", "home", "--network", network, "--country", Country);
        string token = created.Split().First(word => word.StartsWith("nexaloak-probe", StringComparison.Ordinal));
        ChildProcess probe = await fleet.Launcher.StartAsync("probe", users.Run([.. OwnProgram.Command, "probe", token]));
        int rounds = 0;
        probe.Said += line =>
        {
            fleet.Note($"probe: {line}");
            if (line.StartsWith("Reported", StringComparison.Ordinal) && ++rounds == RoundsUntilUsualPace)
            {
                observed.TrySetResult();
            }
        };
        return probe;
    }

    private async Task<string> FollowAsync(
        NetworkFleet fleet,
        PinnedClient client,
        PinnedClient neighbor,
        string victim,
        HashSet<string> problems,
        CancellationToken cancellationToken
    )
    {
        var clock = Stopwatch.StartNew();
        string[] before = DefaultFleet.Published(fleet);
        (TimeSpan? loaded, TimeSpan? removed, TimeSpan? replaced, int pages) = (null, null, null, 0);
        while (clock.Elapsed < Limit && (pages < PagesInARow || ((replaced is null || removed is null) && kind != "name")))
        {
            foreach (string problem in (await ProblemsAsync(fleet, cancellationToken)).Where(problems.Add))
            {
                fleet.Note($"second {(int)clock.Elapsed.TotalSeconds}: {problem}");

                // The only remedy that needs an operator here, who follows the advice at once.
                if (problem.Contains("nexaloak dns use", StringComparison.Ordinal))
                {
                    await fleet.Servers[0].CommandAsync(cancellationToken, "dns", "use", DefaultFleet.Standby);
                }
            }

            removed ??= DefaultFleet.Published(fleet).Contains(victim) ? null : clock.Elapsed;
            replaced ??= DefaultFleet.Published(fleet).Except(before).Any() ? clock.Elapsed : null;
            Task other = neighbor.BrowseAsync(cancellationToken);
            if (pages < PagesInARow)
            {
                pages = await client.BrowseAsync(cancellationToken) ? pages + 1 : 0;
                loaded = pages == 0 ? null : loaded ?? clock.Elapsed;
            }

            await Task.WhenAll(
                other,
                Task.Delay(Pause, cancellationToken),
                pages == 0 ? client.UpdateAsync(null, cancellationToken) : other
            );
        }

        return $"a page loads {After(loaded)}; the address leaves DNS {After(removed)}; a new one is in DNS {After(replaced)}";

        string After(TimeSpan? time) =>
            time is { } elapsed
                ? string.Create(CultureInfo.InvariantCulture, $"after {elapsed.TotalMinutes:0.0} min")
                : string.Create(CultureInfo.InvariantCulture, $"not within {clock.Elapsed.TotalMinutes:0} min");
    }
}
