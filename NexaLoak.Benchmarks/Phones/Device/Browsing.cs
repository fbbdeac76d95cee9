using System.Diagnostics;
using NexaLoak.Benchmarks.Phones.Network;

namespace NexaLoak.Benchmarks.Phones.Device;

/// <summary>What a user sees who keeps opening pages.</summary>
internal static class Browsing
{
    private const int PageTimeoutSeconds = 5;
    private const int PagesInARow = 3;

    /// <summary>Loads a page after each pause, and returns the exit addresses.</summary>
    public static async Task<List<string>> BrowseAsync(this Phone phone, TimeSpan duration, TimeSpan pause)
    {
        List<string> exits = [];
        using var timer = new PeriodicTimer(pause);
        while (exits.Count < duration / pause && await timer.WaitForNextTickAsync())
        {
            exits.Add(await phone.LoadPageAsync());
        }

        return exits;
    }

    /// <summary>Requests pages at a fixed pace, without waiting for earlier ones, until three in a row have loaded.</summary>
    /// <returns>The seconds until the first of those had loaded; infinity if that does not happen within the limit.</returns>
    public static Task<double> SecondsOfflineAsync(this Phone phone, TimeSpan pace, TimeSpan limit) =>
        SecondsOfflineAsync(phone.RequestPageAsync, pace, limit);

    /// <summary>The same for any request that takes a timeout in seconds.</summary>
    public static async Task<double> SecondsOfflineAsync(Func<int, Task<CommandResult>> request, TimeSpan pace, TimeSpan limit)
    {
        var clock = Stopwatch.StartNew();
        using var timer = new PeriodicTimer(pace);
        List<Task<double>> pages = [];
        do
        {
            pages.Add(RequestAsync());
            await timer.WaitForNextTickAsync();
        } while (clock.Elapsed < limit && double.IsInfinity(Recovery(await Task.WhenAll(pages.TakeWhile(page => page.IsCompleted)))));

        return Recovery(await Task.WhenAll(pages));

        async Task<double> RequestAsync() =>
            (await request(PageTimeoutSeconds)).IsSuccess ? clock.Elapsed.TotalSeconds : double.PositiveInfinity;
    }

    /// <summary>The phone's IP traffic during an activity, scaled to a day.</summary>
    public static async Task<double> MegabytesPerDayAsync(this Phone phone, Func<Task> activity)
    {
        long before = phone.Line.Bytes;
        var clock = Stopwatch.StartNew();
        await activity();
        return (phone.Line.Bytes - before) / 1e6 / clock.Elapsed.TotalDays;
    }

    private static double Recovery(double[] loaded) =>
        loaded
            .Where((_, index) => loaded.Skip(index).Take(PagesInARow).Count(double.IsFinite) == PagesInARow)
            .FirstOrDefault(double.PositiveInfinity);
}
