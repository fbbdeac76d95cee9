using NexaLoak.Benchmarks.Phones.Device;
using NexaLoak.Benchmarks.Phones.Internet;

namespace NexaLoak.Benchmarks.Phones;

/// <summary>The rows for <see cref="FreezeCosts"/>.</summary>
internal static class FreezeTrials
{
    private static readonly TimeSpan Starts = TimeSpan.FromSeconds(45);

    public static async Task RunAsync(PhoneTable table, PhoneFleet fleet)
    {
        double[] sizes = await table.OverlappedAsync(Starts / 3, (phone, _) => FreezeCosts.UpdateKibibytesAsync(phone));
        table.Print("update behind a freeze, KiB on its connection", "0.0", sizes);

        // In a network of its own, no phone gains from the stalls of another.
        int phones = 0;
        (double Charged, double Line)[] megabytes = await table.OverlappedAsync(Starts, (phone, _) =>
            phone.App == App.VisionLink
                ? Task.FromResult((double.NaN, double.NaN))
                : FreezeCosts.IdleAsync(fleet, phone, Interlocked.Increment(ref phones))
        );
        table.Print("unused in a freeze of port 443, MB a day charged", "0", megabytes.Select(one => one.Charged));
        table.Print("unused in a freeze of port 443, MB a day on the line", "0", megabytes.Select(one => one.Line));
    }
}
