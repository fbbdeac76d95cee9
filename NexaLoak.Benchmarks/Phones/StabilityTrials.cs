using NexaLoak.Benchmarks.Phones.Device;

namespace NexaLoak.Benchmarks.Phones;

/// <summary>Whether a phone stays where it is while nothing fails, and how soon it is online again if something does.</summary>
internal static class StabilityTrials
{
    // Many more would overload two cores, and the timeouts would add further load.
    private const int MaxBlockedPhones = 30;

    private static readonly TimeSpan WatchTime = TimeSpan.FromMinutes(30);
    private static readonly TimeSpan Starts = TimeSpan.FromSeconds(45);

    public static async Task WatchAsync(PhoneTable table)
    {
        double[][] values = await table.OverlappedAsync(Starts, (phone, _) => Task.WhenAll(CountChangesAsync(phone), IdleAsync(phone)));
        table.Print($"changes of the exit address in {WatchTime.TotalMinutes} minutes", "0", values.Select(one => one[0]));
        table.Print("idle traffic, MB a day", "0", values.Select(one => one[1]));
    }

    public static async Task OfflineAsync(PhoneTable table)
    {
        (double Change, double Timeout)[] seconds = await table.OverlappedAsync(Starts, OfflineAsync);
        table.Print("next page after a network change, s", "0.0", seconds.Select(one => one.Change));
        table.Print("next page after a NAT timeout, s", "0.0", seconds.Select(one => one.Timeout));
    }

    public static async Task BlocksAsync(PhoneTable table)
    {
        using var room = new SemaphoreSlim(MaxBlockedPhones);
        double[][] seconds = await table.OverlappedAsync(TimeSpan.FromMinutes(2), (phone, run) =>
            Task.WhenAll(Block.All.Select(block => SurviveAsync(phone, run, block, room)))
        );
        foreach ((int index, Block block) in Block.All.Index())
        {
            table.Print($"next page after a block of {block.Title}, s", "0", seconds.Select(one => one[index]));
        }
    }

    // The runs meet different phases of a core's probes.
    private static TimeSpan TimeBeforeFault(int run) => TimeSpan.FromSeconds(32 - (13 * (run % 3)));

    private static async Task<double> CountChangesAsync(PhoneOptions options)
    {
        await using Phone phone = await Phone.StartAsync(options);
        List<string> exits = await phone.BrowseAsync(WatchTime, pause: TimeSpan.FromSeconds(10));
        return exits.Zip(exits.Skip(1)).Count(pair => pair.First != pair.Second);
    }

    // A core probes all members at its start, and for a while after its last use.
    private static async Task<double> IdleAsync(PhoneOptions options)
    {
        await using Phone phone = await Phone.StartAsync(options);
        await Task.Delay(0.1 * WatchTime);
        return await phone.MegabytesPerDayAsync(() => Task.Delay(0.9 * WatchTime));
    }

    private static async Task<(double, double)> OfflineAsync(PhoneOptions options, int run)
    {
        (TimeSpan before, TimeSpan pace, TimeSpan limit) = (TimeBeforeFault(run) / 2, TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(90));
        await using Phone phone = await Phone.StartAsync(options);
        await phone.BrowseAsync(before, pause: before);
        await phone.ChangeNetworkAsync();
        double afterChange = await phone.SecondsOfflineAsync(pace, limit);
        await phone.BrowseAsync(before, pause: before);
        phone.Line.Firewall.ForgetFlows();
        return (afterChange, await phone.SecondsOfflineAsync(pace, limit));
    }

    private static async Task<double> SurviveAsync(PhoneOptions options, int run, Block block, SemaphoreSlim room)
    {
        // A link has nothing to fail over to.
        if (options.App == App.VisionLink)
        {
            return double.NaN;
        }

        await room.WaitAsync();
        try
        {
            await using Phone phone = await Phone.StartAsync(options);
            return await Block.SecondsToSurviveAsync(phone, TimeBeforeFault(run), block);
        }
        finally
        {
            room.Release();
        }
    }
}
