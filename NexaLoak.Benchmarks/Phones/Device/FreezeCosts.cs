using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using System.Text.Json;
using NexaLoak.Benchmarks.Phones.Internet;
using NexaLoak.Benchmarks.Phones.Network;
using NexaLoak.Orchestrator.Demo;

namespace NexaLoak.Benchmarks.Phones.Device;

/// <summary>What a freeze after 16 KiB costs a customer.</summary>
internal static class FreezeCosts
{
    private const int FirstProvider = 60;

    // By then, the servers reuse a failed test for at least four minutes, of at most five.
    private static readonly TimeSpan SettlingTime = TimeSpan.FromMinutes(4);

    // Exactly 18 of Xray's rounds of probes. Otherwise the result would vary by a whole round, depending on when the measurement starts.
    private static readonly TimeSpan IdleTime = TimeSpan.FromSeconds(18 * 17);

    /// <summary>Updates without the tunnel while all TCP freezes, and returns what the server has sent, with the TCP headers.</summary>
    public static async Task<double> UpdateKibibytesAsync(PhoneOptions options)
    {
        await using Phone phone = await Phone.StartAsync(options);
        await phone.StopCoreAsync();
        (int first, long bytes) = (phone.Line.Firewall.FlowCount, 0);
        phone.Line.Firewall.Drop(flow =>
        {
            Volatile.Write(ref bytes, Math.Max(bytes, flow.Number >= first ? flow.ReceivedBytes : 0));
            return Block.FrozenTcp.Matches(flow, IPAddress.None);
        });
        return (await phone.FetchAsync()).IsSuccess ? Volatile.Read(ref bytes) / 1024.0 : double.PositiveInfinity;
    }

    /// <summary>The daily traffic of a new user's phone that has left the frozen port 443, and is then unused.</summary>
    /// <param name="fleet">The fleet.</param>
    /// <param name="options">The phone.</param>
    /// <param name="number">Differs between the phones of a fleet.</param>
    public static async Task<(double Charged, double Line)> IdleAsync(PhoneFleet fleet, PhoneOptions options, int number)
    {
        string user = $"frozen{number}";
        Carrier carrier = options.Carrier with { Provider = FirstProvider + number };
        await using Phone phone = await Phone.StartAsync(options with { Carrier = carrier, Subscription = await fleet.AddUserAsync(user) });
        phone.Line.Firewall.Drop(flow => Block.FrozenPort.Matches(flow, IPAddress.None));

        // The result counts only if the phone has met the freeze.
        await phone.Host.UntilAsync(() => phone.RequestLargePageAsync(seconds: 5), page => !page.IsSuccess, "a page freezes");
        await RequirePagesAsync(fleet, phone, TimeSpan.FromMinutes(4));
        await Task.Delay(SettlingTime);

        (long before, var clock) = (await ChargedAsync(), Stopwatch.StartNew());
        double line = await phone.MegabytesPerDayAsync(() => Task.Delay(IdleTime));
        double charged = (await ChargedAsync() - before) / 1e6 / clock.Elapsed.TotalDays;
        await RequirePagesAsync(fleet, phone, TimeSpan.FromSeconds(15));
        return (charged, line);

        async Task<long> ChargedAsync()
        {
            var shown = JsonElement.Parse((await fleet.CommandAsync("users", "show", user, "--json")).Require());
            return shown.GetProperty("sentBytes").GetInt64() + shown.GetProperty("receivedBytes").GetInt64();
        }
    }

    private static async Task RequirePagesAsync(PhoneFleet fleet, Phone phone, TimeSpan limit)
    {
        ConcurrentQueue<string> results = [];
        if (double.IsInfinity(await Browsing.SecondsOfflineAsync(RequestAsync, TimeSpan.FromSeconds(3), limit)))
        {
            IEnumerable<string> logs = fleet.Servers.Select(server => server.Host).Prepend(phone.Host).Select(host => host.LogTails);
            throw new DemoException(
                $"{phone.Options.App} loads no pages behind the freeze: {string.Join('\n', results.TakeLast(5).Concat(logs))}"
            );
        }

        async Task<CommandResult> RequestAsync(int seconds)
        {
            CommandResult page = await phone.RequestLargePageAsync(seconds);
            results.Enqueue(page.IsSuccess ? "loaded" : page.Errors.Trim());
            return page;
        }
    }
}
