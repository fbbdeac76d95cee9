using System.Diagnostics;
using NexaLoak.Benchmarks.Phones.Device;
using NexaLoak.Benchmarks.Phones.Internet;
using NexaLoak.Orchestrator.Processes;

namespace NexaLoak.Benchmarks.Phones;

/// <summary>What a profile costs the phone and the server.</summary>
internal static class CostTrials
{
    // At a phone's usual rate, a spliced download costs less than the engine's idle work varies.
    private const double FastLineMbits = 200;

    public static async Task MemoryAsync(PhoneTable table)
    {
        double[] peaks = await table.OverlappedAsync(TimeSpan.FromSeconds(45), (phone, _) => CoreMemory.PeakMebibytesAsync(phone));
        table.Print("heap and stacks with 100 connections, MiB", "0", peaks);
    }

    public static async Task ServerCpuAsync(PhoneTable table, PhoneFleet fleet)
    {
        int[] pids = await Task.WhenAll(fleet.Servers.Select(server => server.EnginePidAsync()));
        double[] idleShares = await Task.WhenAll(pids.Select(IdleShareAsync));
        double[] costs = await table.WithDownlink(FastLineMbits).AloneAsync(SecondsPerGibibyteAsync);
        table.Print("CPU of the server's engine, s per GiB", "0.0", costs, asRatio: true);

        async Task<double> SecondsPerGibibyteAsync(Phone phone)
        {
            string exit = await phone.LoadPageAsync();
            int server = fleet.Servers.Index().Single(one => one.Item.Addresses.Contains(exit)).Index;
            (TimeSpan before, var clock) = (CpuTime.Of(pids[server]).Running, Stopwatch.StartNew());
            double bytes = await SpeedTrials.DownloadAsync(phone, seconds: 6);
            TimeSpan used = CpuTime.Of(pids[server]).Running - before - (idleShares[server] * clock.Elapsed);
            return used.TotalSeconds / bytes * (1 << 30);
        }
    }

    private static async Task<double> IdleShareAsync(int pid)
    {
        (TimeSpan before, var clock) = (CpuTime.Of(pid).Running, Stopwatch.StartNew());
        await Task.Delay(TimeSpan.FromSeconds(10));
        return (CpuTime.Of(pid).Running - before) / clock.Elapsed;
    }
}
