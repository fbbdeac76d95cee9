using System.Globalization;
using NexaLoak.Benchmarks.Cluster.Reports;
using NexaLoak.Benchmarks.Phones.Device;
using NexaLoak.Benchmarks.Phones.Internet;
using NexaLoak.Benchmarks.Phones.Network;
using NexaLoak.Orchestrator.Demo;

namespace NexaLoak.Benchmarks.Phones;

/// <summary>How long a user waits while nothing fails.</summary>
internal static class SpeedTrials
{
    private const string Site = $"https://{Names.Ipv4Site}";
    private const int CurlTimedOut = 28;

    public static async Task CallAsync(PhoneTable table) =>
        table.Print("call during a download, ms", "0", await table.InTurnsAsync(2 * PhoneTable.Apps.Length, CallAsync), asRatio: true);

    public static async Task PageAsync(PhoneTable table) =>
        table.Print("page in Chromium, s", "0.0", await table.InTurnsAsync(atOnce: 1, PageAsync), asRatio: true);

    public static async Task TransferAsync(PhoneTable table)
    {
        (double Up, double Down)[] seconds = await table.InTurnsAsync(2 * PhoneTable.Apps.Length, TransferAsync);
        table.Print("download of 20 MB, s", "0.0", seconds.Select(one => one.Down), asRatio: true);
        table.Print("upload of 2 MB, s", "0.0", seconds.Select(one => one.Up), asRatio: true);
    }

    /// <summary>Downloads for a time, and returns the number of bytes.</summary>
    public static async Task<double> DownloadAsync(Phone phone, int seconds)
    {
        // Vision begins to splice at a boundary of TLS records. Without the small response first, it may find none for a long time.
        string[] request = ["-o", "/dev/null", "-w", "%{size_download} ", $"{Site}/bytes/{{100,{1L << 40}}}"];
        CommandResult result = await phone.RequestAsync(seconds, request);
        return result.ExitCode == CurlTimedOut && result.Output.Split(' ') is [_, not "0" and var bytes, _]
            ? double.Parse(bytes, CultureInfo.InvariantCulture)
            : throw new DemoException($"The download through {phone.Options.App} failed: {result.Errors}");
    }

    // The first third is left out, in which the connections start and the queues fill.
    private static async Task<double> CallAsync(Phone phone)
    {
        Task<double[]> call = phone.CallAsync(TimeSpan.FromSeconds(15));
        await Task.WhenAll(call, DownloadAsync(phone, seconds: 16));
        double[] roundTrips = await call;
        return Spread.Of(roundTrips.Skip(roundTrips.Length / 3)).Median;
    }

    private static async Task<double> PageAsync(Phone phone)
    {
        string title = await phone.OpenInChromiumAsync($"http://{Names.SiteIpv4}/start");
        return double.TryParse(title, CultureInfo.InvariantCulture, out double milliseconds)
            ? milliseconds / 1000
            : throw new DemoException($"The page did not load through {phone.Options.App}: {title}");
    }

    private static async Task<(double, double)> TransferAsync(Phone phone)
    {
        await File.WriteAllBytesAsync(phone.Host.PathOf("photo"), new byte[2_000_000]);
        return (await TimeAsync("--upload-file", "photo", $"{Site}/upload"), await TimeAsync($"{Site}/bytes/20000000"));

        async Task<double> TimeAsync(params string[] request)
        {
            CommandResult result = await phone.RequestAsync(seconds: 120, ["-o", "/dev/null", "-w", "%{time_total}", .. request]);
            return double.Parse(result.Require(), CultureInfo.InvariantCulture);
        }
    }
}
