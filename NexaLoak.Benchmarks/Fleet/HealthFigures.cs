using System.Diagnostics;
using System.Globalization;
using NexaLoak.Orchestrator.Processes;

namespace NexaLoak.Benchmarks.Fleet;

/// <summary>
/// What the end-to-end checks cost, and whether full CPU load makes them remove a server.
/// <c>health [--seconds N] [--load-minutes N] [--program FILE]</c>
/// </summary>
internal static class HealthFigures
{
    private const double GoalPercent = 2;
    private const int SpinnersPerCore = 4;

    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);

    /// <returns>0 if both goals are met.</returns>
    public static async Task<int> RunAsync(string[] args)
    {
        (int seconds, int minutes, string? program) = (60, 0, null);
        for (int i = 0; i + 1 < args.Length && seconds > 0; i += 2)
        {
            bool isNumber = int.TryParse(args[i + 1], NumberStyles.None, CultureInfo.InvariantCulture, out int value);
            (seconds, minutes, program) = args[i] switch
            {
                "--seconds" when isNumber => (value, minutes, program),
                "--load-minutes" when isNumber => (seconds, value, program),
                "--program" => (seconds, minutes, Path.GetFullPath(args[i + 1])),
                _ => (0, 0, null),
            };
        }

        if (seconds == 0 || args.Length % 2 != 0)
        {
            await Console.Error.WriteLineAsync("Usage: health [--seconds N] [--load-minutes N] [--program FILE]");
            return 2;
        }

        double without;
        await using (CheckedFleet idle = await CheckedFleet.StartAsync(hasTargets: false, program))
        {
            (without, _) = await MeasureAsync("without targets", idle, TimeSpan.FromSeconds(seconds));
        }

        await using CheckedFleet fleet = await CheckedFleet.StartAsync(hasTargets: true, program);
        (double with, int requests) = await MeasureAsync("with two targets", fleet, TimeSpan.FromSeconds(seconds));
        double cost = with - without;
        Print($"cost of the checks: {cost:0.00} % of a core per server (goal: under {GoalPercent} %)");
        int removals = minutes == 0 ? 0 : await CountRemovalsAsync(fleet, TimeSpan.FromMinutes(minutes));
        return cost < GoalPercent && removals == 0 && requests > 0 ? 0 : 1;
    }

    /// <returns>The share of a core that a server's node, engine and check client use together, and the checks meanwhile.</returns>
    private static async Task<(double Percent, int Requests)> MeasureAsync(string title, CheckedFleet fleet, TimeSpan duration)
    {
        await Task.Delay(WarmUp);
        (Usage before, int requests) = (Usage.Of(fleet), fleet.Requests);
        long begun = Stopwatch.GetTimestamp();
        await Task.Delay(duration);
        Usage after = Usage.Of(fleet);
        double scale = 100 / Stopwatch.GetElapsedTime(begun).TotalSeconds / CheckedFleet.Servers;
        double node = scale * (after.NodeSeconds - before.NodeSeconds),
            engines = scale * (after.EngineSeconds - before.EngineSeconds);
        Print($"{title}: node {node:0.00} %, engines {engines:0.00} % of a core per server; {fleet.Requests - requests} requests");
        Print($"  resident memory per server: node {after.NodeMiB:0} MiB, engines {after.EngineMiB:0} MiB");
        return (node + engines, fleet.Requests - requests);
    }

    private static async Task<int> CountRemovalsAsync(CheckedFleet fleet, TimeSpan duration)
    {
        // Its children end with it.
        using var launcher = new ChildLauncher();
        int spinners = SpinnersPerCore * Environment.ProcessorCount;
        for (int i = 0; i < spinners; i++)
        {
            await launcher.StartAsync("load", ["/bin/sh", "-c", "while :; do :; done"]);
        }

        (int removals, int requests, string[] published) = (0, fleet.Requests, fleet.Published);
        for (long begun = Stopwatch.GetTimestamp(); Stopwatch.GetElapsedTime(begun) < duration; await Task.Delay(PollInterval))
        {
            string[] now = fleet.Published;
            removals += published.Except(now).Count();
            published = now;
        }

        Print(
            $"{duration.TotalMinutes} min with {spinners} busy processes: {removals} false removals; {fleet.Requests - requests} requests"
        );
        return removals;
    }

    private static void Print(FormattableString line) => Console.WriteLine(line.ToString(CultureInfo.InvariantCulture));

    /// <summary>CPU time of all servers, and memory of the average one.</summary>
    private sealed record Usage(double NodeSeconds, double EngineSeconds, double NodeMiB, double EngineMiB)
    {
        public static Usage Of(CheckedFleet fleet)
        {
            (double nodeSeconds, double nodeMiB) = Sum(fleet.Pids);
            (double engineSeconds, double engineMiB) = Sum(fleet.Pids.SelectMany(ChildrenOf));
            return new Usage(nodeSeconds, engineSeconds, nodeMiB, engineMiB);
        }

        // The thread that starts a node's children lives as long as the node, but others come and go.
        private static IEnumerable<int> ChildrenOf(int pid) =>
            from thread in Directory.GetDirectories($"/proc/{pid}/task")
            from child in ReadOrEmpty($"{thread}/children").Split(' ', StringSplitOptions.RemoveEmptyEntries)
            select int.Parse(child, CultureInfo.InvariantCulture);

        private static string ReadOrEmpty(string file)
        {
            try
            {
                return File.ReadAllText(file);
            }
            catch (IOException)
            {
                return "";
            }
        }

        private static (double Seconds, double MiB) Sum(IEnumerable<int> pids)
        {
            (double seconds, double bytes) = (0, 0);
            foreach (int pid in pids)
            {
                using var process = Process.GetProcessById(pid);
                (seconds, bytes) = (seconds + process.TotalProcessorTime.TotalSeconds, bytes + process.WorkingSet64);
            }

            return (seconds, bytes / (1 << 20) / CheckedFleet.Servers);
        }
    }
}
