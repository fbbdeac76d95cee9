using NexaLoak.Benchmarks.Cluster.Reports;
using NexaLoak.Benchmarks.Phones.Device;
using NexaLoak.Benchmarks.Phones.Internet;
using static NexaLoak.Benchmarks.Phones.Device.SlowFirstServer;

namespace NexaLoak.Benchmarks.Phones;

/// <summary>Whether one update takes a user off a far, throttled or lossy first server.</summary>
internal static class OrderTrials
{
    public static async Task SlowServerAsync(PhoneFleet fleet, int runs)
    {
        (Uri User, Uri Neighbor) users = await AddUsersAsync(fleet);
        List<(double Before, double After)[][]> results = [];
        for (int run = 0; run < runs; run++)
        {
            int first = run * Faults.Count;
            results.Add(await Task.WhenAll(Faults.Select((fault, index) => MeasureAsync(fleet, users, first + index, fault.Line))));
        }

        foreach ((int index, (string title, _)) in Faults.Index())
        {
            Print($"page with a first server {title}, before an update", app => results.Select(run => run[index][app].Before));
            Print($"page with a first server {title}, after it", app => results.Select(run => run[index][app].After));
        }

        static void Print(string title, Func<int, IEnumerable<double>> ratios)
        {
            IEnumerable<string> cells = App.WithProfiles.Select((_, app) => $"× {Spread.Of(ratios(app)).ToString("0.00")}");
            Console.WriteLine($"| {title} | 0 % | – | {string.Join(" | ", cells)} |");
        }
    }
}
