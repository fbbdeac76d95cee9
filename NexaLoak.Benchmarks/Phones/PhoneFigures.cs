using NexaLoak.Benchmarks.Phones.Device;
using NexaLoak.Benchmarks.Phones.Internet;
using NexaLoak.Benchmarks.Phones.Network;
using NexaLoak.Orchestrator.Demo;
using NexaLoak.Orchestrator.Demo.Networks;

namespace NexaLoak.Benchmarks.Phones;

/// <summary>The default profiles beside a plain Vision link, on phones. <c>phone --program FILE [--runs N] [TRIAL...]</c></summary>
internal static class PhoneFigures
{
    private const string Watch = "watch";

    private static readonly string[] Programs = [.. App.WithProfiles.Select(app => app.Core), "chromium", "curl", "ip"];
    private static readonly double[] LossPercents = [0, 2];

    private static readonly OrderedDictionary<string, Func<PhoneTable, PhoneFleet, Task>> Trials = new()
    {
        ["memory"] = (table, _) => CostTrials.MemoryAsync(table),
        [Watch] = (table, _) => StabilityTrials.WatchAsync(table),
        ["call"] = (table, _) => SpeedTrials.CallAsync(table),
        ["offline"] = (table, _) => StabilityTrials.OfflineAsync(table),
        ["cpu"] = CostTrials.ServerCpuAsync,
        ["page"] = (table, _) => SpeedTrials.PageAsync(table),
        ["transfer"] = (table, _) => SpeedTrials.TransferAsync(table),
        ["order"] = (table, fleet) => OrderTrials.SlowServerAsync(fleet, table.Runs),
        ["blocks"] = (table, _) => StabilityTrials.BlocksAsync(table),
        ["detour"] = (table, _) => DetourTrials.RunAsync(table),
        ["freeze"] = FreezeTrials.RunAsync,
    };

    /// <returns>0 if every trial has produced its figures, whatever they are.</returns>
    public static async Task<int> RunAsync(string[] args)
    {
        (string count, string[] chosen) = args is [_, _, "--runs", var given, .. var rest] ? (given, rest) : ("3", [.. args.Skip(2)]);
        if (
            args is not ["--program", var program, ..]
            || !File.Exists(program)
            || !(int.TryParse(count, out int runs) && runs > 0)
            || !chosen.All(Trials.ContainsKey)
            || !Environment.IsPrivilegedProcess
            || !Programs.All(OwnNetworks.IsOnPath)
        )
        {
            await Console.Error.WriteLineAsync(
                $"Usage, as root and with {string.Join(", ", Programs)}: "
                    + $"phone --program FILE [--runs N] [{string.Join('|', Trials.Keys)}]..."
            );
            return 2;
        }

        await using PhoneFleet fleet = await PhoneFleet.StartAsync([Path.GetFullPath(program)], servers: 3);
        var table = new PhoneTable(await PlanAsync(fleet, runs));
        PhoneTable.PrintHeader();
        bool isComplete = true;
        foreach (string trial in chosen.Length > 0 ? chosen : Trials.Keys.Except([Watch]))
        {
            isComplete &= await TryAsync(trial, table, fleet);
        }

        return isComplete ? 0 : 1;
    }

    // Each run has its own user, and so its own order of servers.
    private static async Task<PhoneOptions[][]> PlanAsync(PhoneFleet fleet, int runs)
    {
        Uri[] users = await Task.WhenAll(Enumerable.Range(1, runs).Select(run => fleet.AddUserAsync($"user{run}")));
        return
        [
            .. users.Select(
                (user, run) => LossPercents.SelectMany(loss => PhonesOf(user, new() { LossPercent = loss, Seed = run })).ToArray()
            ),
        ];

        IEnumerable<PhoneOptions> PhonesOf(Uri user, LineQuality quality) =>
            PhoneTable.Apps.Select(app => new PhoneOptions(fleet.Carrier, app, user) { Quality = quality });
    }

    private static async Task<bool> TryAsync(string trial, PhoneTable table, PhoneFleet fleet)
    {
        try
        {
            await Trials[trial](table, fleet);
            string load = (await File.ReadAllTextAsync("/proc/loadavg")).Split(' ')[0];
            await Console.Error.WriteLineAsync($"{DateTime.Now:T} {trial} ended at a load average of {load}.");
            return true;
        }
        catch (DemoException error)
        {
            await Console.Error.WriteLineAsync($"{trial} failed: {error.Message}");
            return false;
        }
    }
}
