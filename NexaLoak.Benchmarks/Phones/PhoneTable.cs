using NexaLoak.Benchmarks.Cluster.Reports;
using NexaLoak.Benchmarks.Phones.Device;

namespace NexaLoak.Benchmarks.Phones;

/// <summary>Takes a measurement on every phone of every run, and prints it as Markdown, with a row for each loss rate.</summary>
/// <param name="runs">The phones of each run: for each loss rate, one with each of the <see cref="Apps"/>.</param>
internal sealed class PhoneTable(PhoneOptions[][] runs)
{
    /// <summary>The columns. The first is the reference.</summary>
    public static readonly App[] Apps = [App.VisionLink, .. App.WithProfiles];

    // A core probes all members at its start.
    private static readonly TimeSpan FirstProbes = TimeSpan.FromSeconds(2);

    public int Runs => runs.Length;

    public static void PrintHeader()
    {
        PrintLine(["measurement", "loss", .. Apps.Select(app => app.Name)]);
        PrintLine(Enumerable.Repeat("---", Apps.Length + 2));
    }

    /// <summary>The same table for lines with another rate.</summary>
    public PhoneTable WithDownlink(double megabits) =>
        new([.. runs.Select(run => Array.ConvertAll(run, one => one with { Quality = one.Quality with { DownMbits = megabits } }))]);

    /// <summary>Measures all runs at once, for trials that mostly wait. Their starts are spread over a period.</summary>
    public Task<T[]> OverlappedAsync<T>(TimeSpan period, Func<PhoneOptions, int, Task<T>> measure)
    {
        (PhoneOptions Phone, int Run)[] all = [.. runs.SelectMany((phones, run) => phones.Select(phone => (phone, run)))];
        return Task.WhenAll(
            all.Select(
                async (one, index) =>
                {
                    await Task.Delay(period * index / all.Length);
                    return await measure(one.Phone, one.Run);
                }
            )
        );
    }

    /// <summary>Starts the phones of one run after the other, and measures so many of them at a time.</summary>
    public async Task<T[]> InTurnsAsync<T>(int atOnce, Func<Phone, Task<T>> measure)
    {
        List<T> values = [];
        foreach (PhoneOptions[] run in runs)
        {
            Task<Phone>[] starts = [.. run.Select(Phone.StartAsync)];
            try
            {
                Phone[] phones = await Task.WhenAll(starts);
                await Task.Delay(FirstProbes);
                foreach (Phone[] turn in phones.Chunk(atOnce))
                {
                    values.AddRange(await Task.WhenAll(turn.Select(measure)));
                }
            }
            finally
            {
                await Task.WhenAll(starts.Where(one => one.IsCompletedSuccessfully).Select(async one => await (await one).DisposeAsync()));
            }
        }

        return [.. values];
    }

    /// <summary>Measures each phone while no other one exists, whose probes would load the servers.</summary>
    public Task<T[]> AloneAsync<T>(Func<Phone, Task<T>> measure) =>
        new PhoneTable([.. runs.SelectMany(run => run).Chunk(1)]).InTurnsAsync(atOnce: 1, measure);

    /// <summary>Prints medians and ranges. NaN is a phone that was left out, and infinity one that never recovered.</summary>
    /// <param name="title">The measurement and its unit.</param>
    /// <param name="format">That of a number.</param>
    /// <param name="values">In the order in which this class returns them.</param>
    /// <param name="asRatio">Whether each profile's value is divided by that of the plain link in the same run.</param>
    public void Print(string title, string format, IEnumerable<double> values, bool asRatio = false)
    {
        IEnumerable<double> losses = runs.SelectMany(run => run).Chunk(Apps.Length).Select(phones => phones[0].Quality.LossPercent);
        foreach (IGrouping<double, double[]> row in losses.Zip(values.Chunk(Apps.Length)).GroupBy(one => one.First, one => one.Second))
        {
            PrintLine([title, $"{row.Key} %", .. Apps.Select((_, column) => Cell(row, column))]);
        }

        string Cell(IEnumerable<double[]> row, int column) =>
            double.IsNaN(row.First()[column]) ? "–"
            : asRatio && column > 0 ? $"× {Spread.Of(row.Select(run => run[column] / run[0])).ToString("0.00")}"
            : Spread.Of(row.Select(run => run[column])).ToString(format);
    }

    private static void PrintLine(IEnumerable<string> cells) =>
        Console.WriteLine($"| {string.Join(" | ", cells)} |".Replace("Infinity", "never", StringComparison.Ordinal));
}
