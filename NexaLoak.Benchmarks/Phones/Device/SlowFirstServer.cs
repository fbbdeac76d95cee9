using System.Globalization;
using System.Net;
using NexaLoak.Benchmarks.Phones.Internet;
using NexaLoak.Benchmarks.Phones.Network;
using NexaLoak.Orchestrator.Demo;

namespace NexaLoak.Benchmarks.Phones.Device;

/// <summary>How long a page takes if a user's first server is far, throttled or lossy, against a neighbor on another server.</summary>
internal static class SlowFirstServer
{
    private const int FirstProvider = 100;
    private const int TimeoutSeconds = 30;

    private static readonly LineQuality Usual = new() { RoundTripMs = 50 };
    private static readonly TimeSpan BrowsingTime = TimeSpan.FromSeconds(140);

    /// <summary>The lines to the first server.</summary>
    public static IReadOnlyList<(string Title, LineQuality Line)> Faults { get; } =
    [
        ("100 ms further", Usual with { RoundTripMs = Usual.RoundTripMs + 100 }),
        ("limited to 1 Mbit/s", Usual with { DownMbits = 1 }),
        ("losing 15 %", Usual with { LossPercent = 15 }),
    ];

    /// <summary>Adds a user who begins at the fleet's first server, and one who begins at another.</summary>
    public static async Task<(Uri User, Uri Neighbor)> AddUsersAsync(PhoneFleet fleet)
    {
        Dictionary<bool, Uri> byIsFirst = [];
        for (int number = 1; byIsFirst.Count < 2; number++)
        {
            Uri user = await fleet.AddUserAsync($"order{number}");
            await using Phone phone = await Phone.StartAsync(new PhoneOptions(fleet.Carrier, App.Xray, user) { Quality = Usual });
            byIsFirst[await phone.LoadPageAsync() == fleet.Servers[0].Subnet.Ipv4] = user;
        }

        return (byIsFirst[true], byIsFirst[false]);
    }

    /// <summary>In a network of its own, each app browses with the fault, and then updates directly and through the tunnel.</summary>
    /// <returns>For each app, the time for a page divided by the neighbor's.</returns>
    public static async Task<(double Before, double After)[]> MeasureAsync(
        PhoneFleet fleet,
        (Uri User, Uri Neighbor) users,
        int network,
        LineQuality fault
    )
    {
        Carrier carrier = fleet.Carrier with { Provider = FirstProvider + network };
        LineQuality quality = Usual with { Detour = (IPAddress.Parse(fleet.Servers[0].Subnet.Ipv4), fault) };
        List<Phone> phones = [];
        try
        {
            foreach ((App app, Uri user) in App.WithProfiles.Select(app => (app, users.User)).Prepend((App.Xray, users.Neighbor)))
            {
                phones.Add(await Phone.StartAsync(new PhoneOptions(carrier, app, user) { Quality = quality }));
            }

            double[] before = await Task.WhenAll(phones.Select(phone => PageSecondsAsync(phone, BrowsingTime)));
            await Task.WhenAll(phones.Select(UpdateAsync));
            double[] after = await Task.WhenAll(phones.Select(phone => PageSecondsAsync(phone, BrowsingTime / 4)));
            return [.. before.Zip(after).Skip(1).Select(app => (app.First / before[0], app.Second / after[0]))];
        }
        finally
        {
            await Task.WhenAll(phones.Select(phone => phone.DisposeAsync().AsTask()));
        }
    }

    private static async Task UpdateAsync(Phone phone)
    {
        string direct = await phone.UpdateAsync();
        await phone.LoadPageAsync();
        if ((await phone.FetchAsync()).Require() != direct)
        {
            throw new DemoException($"{phone.Options.App} gets another profile through the tunnel.");
        }
    }

    // The median for 300 kB on a new connection. A page that fails counts with its timeout.
    private static async Task<double> PageSecondsAsync(Phone phone, TimeSpan duration)
    {
        List<double> seconds = [];
        for (Task end = Task.Delay(duration); !end.IsCompleted; await Task.Delay(Random.Shared.Next(3_000, 5_000)))
        {
            string[] request = ["-o", "/dev/null", "-w", "%{time_total}", $"https://{Names.Ipv4Site}/bytes/300000"];
            CommandResult page = await phone.RequestAsync(TimeoutSeconds, request);
            seconds.Add(page.IsSuccess ? double.Parse(page.Output, CultureInfo.InvariantCulture) : TimeoutSeconds);
        }

        return seconds.Order().ElementAt(seconds.Count / 2);
    }
}
