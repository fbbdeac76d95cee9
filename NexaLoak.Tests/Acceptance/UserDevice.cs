using System.Diagnostics;
using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using RealCore = NexaLoak.Tests.Orchestrator.Subscriptions.Matrix.Core;

namespace NexaLoak.Tests.Acceptance;

/// <summary>A real core behind a censor of its own. It keeps its first profile, in which only the inbound is replaced.</summary>
internal sealed class UserDevice(World world, string program, Uri subscription, int number) : IDisposable
{
    private const int SocksPort = 1080;

    private static readonly string[] Tunnel = ["--socks5-hostname", $"127.0.0.1:{SocksPort}"];
    private static readonly TimeSpan RequestInterval = TimeSpan.FromSeconds(2);

    private readonly RealCore _core = RealCore.Require(program);
    private ProgramRun? _app;

    private string[] ProfileRequest => ["--user-agent", program == "xray" ? "Happ/3.0" : program, subscription.AbsoluteUri];

    /// <summary>Fetches the profile, and waits until a page loads.</summary>
    public async Task ConnectAsync()
    {
        await world.RunAsync(Command("create", World.Domain));
        JsonNode served = JsonNode.Parse(await Eventually.SucceedsAsync(() => CurlAsync(ProfileRequest), "the subscription opens"))!;
        JsonNode profile = served is JsonArray configs ? configs[0]! : served;
        profile[_core.IsClash ? "listeners" : "inbounds"] = new JsonArray(_core.Socks("socks", SocksPort));
        string file = $"{World.Files}/device-{number}.json";
        (await world.TryAsync(["tee", file], Encoding.UTF8.GetBytes(profile.ToJsonString()))).Require(file);
        _app = world.Start(Command("run", _core.CommandFor(file)));
        await LoadPageAsync();
    }

    /// <summary>Waits until a page loads, and returns the address from which the site saw the request.</summary>
    public async Task<string> LoadPageAsync() => (await Eventually.SucceedsAsync(RequestPageAsync, $"{program} loads a page")).Trim();

    /// <summary>Loads a page after each pause.</summary>
    public async Task BrowseAsync(int pages, TimeSpan pause)
    {
        using var timer = new PeriodicTimer(pause);
        for (int page = 0; page < pages && await timer.WaitForNextTickAsync(); page++)
        {
            await LoadPageAsync();
        }
    }

    /// <summary>Silently drops the incoming packets that match these arguments of iptables, also those of open connections.</summary>
    public Task BlockAsync(string match) => world.RunAsync(Command("run", $"iptables -w -A INPUT -i eth0 {match} -j DROP".Split(' ')));

    /// <summary>The time until a page loads; <c>null</c> if none does within the limit.</summary>
    public async Task<TimeSpan?> TimeToPageAsync(TimeSpan limit)
    {
        using var timer = new PeriodicTimer(RequestInterval);
        for (var clock = Stopwatch.StartNew(); clock.Elapsed < limit; await timer.WaitForNextTickAsync())
        {
            if (await RequestPageAsync() is { ExitCode: 0 })
            {
                return clock.Elapsed;
            }
        }

        return null;
    }

    /// <summary>Whether one request through the tunnel returns a profile.</summary>
    public async Task<bool> UpdatesAsync() =>
        await CurlAsync([.. Tunnel, .. ProfileRequest]) is { ExitCode: 0 } answer
        && answer.Text.Contains("vless", StringComparison.Ordinal);

    /// <summary>The device's traffic during an activity, scaled to a day.</summary>
    public async Task<double> MegabytesPerDayAsync(Func<Task> activity)
    {
        long before = await BytesAsync();
        var clock = Stopwatch.StartNew();
        await activity();
        return (await BytesAsync() - before) / 1e6 / clock.Elapsed.TotalDays;
    }

    public void Dispose() => _app?.Dispose();

    private async Task<long> BytesAsync() => long.Parse(await world.RunAsync(Command("bytes")), CultureInfo.InvariantCulture);

    private Task<ProgramResult> RequestPageAsync() => CurlAsync([.. Tunnel, "http://site.test/"], seconds: 3);

    private Task<ProgramResult> CurlAsync(string[] arguments, int seconds = 20) =>
        world.TryAsync(Command("run", ["curl", "-fsS", "--max-time", $"{seconds}", .. arguments]));

    private string[] Command(string action, params string[] arguments) =>
        [World.Script("device"), action, $"203.0.113.{150 + number}", .. arguments];
}
