using System.Diagnostics;

namespace NexaLoak.Benchmarks.Servers;

/// <summary>A cgroup, version 1 or 2, that stands for one server's CPU and memory.</summary>
internal sealed class ControlGroup : IAsyncDisposable
{
    // 'ip netns exec' hides the cgroups. The benchmark, which is the first process of its namespace, still has them.
    private const string Root = "/proc/1/root/sys/fs/cgroup";
    private const int PeriodMicroseconds = 100_000;

    private static readonly bool IsUnified = File.Exists($"{Root}/cgroup.controllers");

    private readonly string _cpu;
    private readonly string _memory;

    public ControlGroup(double cores, int mebibytes)
    {
        string name = $"nexaloak-{Guid.NewGuid():N}";
        (_cpu, _memory) = (Create("cpu", name), Create("memory", name));
        File.WriteAllText($"{_cpu}/{(IsUnified ? "cpu.max" : "cpu.cfs_quota_us")}", $"{(int)(cores * PeriodMicroseconds)}");
        File.WriteAllText($"{_memory}/{(IsUnified ? "memory.max" : "memory.limit_in_bytes")}", $"{mebibytes}M");
    }

    /// <summary>How many of its processes the kernel has killed for lack of memory.</summary>
    public long Kills => Counters.Read($"{_memory}/{(IsUnified ? "memory.events" : "memory.oom_control")}", "oom_kill");

    /// <summary>The memory of its processes that the kernel can neither share nor drop. It excludes socket buffers.</summary>
    public double PrivateMiB => Counters.Read($"{_memory}/memory.stat", IsUnified ? "anon" : "rss") / 1_048_576.0;

    /// <summary>The CPU time of its running processes whose command line has all these words.</summary>
    public double CpuSeconds(params string[] words) =>
        Pids().Where(pid => !words.Except(File.ReadAllText($"/proc/{pid}/cmdline").Split('\0', '/')).Any()).Sum(CpuSecondsOf);

    /// <summary>The command line that runs a command in it.</summary>
    public string[] Run(params IEnumerable<string> command) =>
        ["sh", "-ec", $"echo 0 >{_cpu}/cgroup.procs; echo 0 >{_memory}/cgroup.procs; exec \"$@\" >&2", "sh", .. command];

    /// <summary>Kills its processes, and waits for their end.</summary>
    public async Task KillAsync()
    {
        while (Pids() is [_, ..] pids)
        {
            using Process kill = Process.Start("sh", ["-c", $"kill -KILL {string.Join(' ', pids)} 2>/dev/null"]);
            await kill.WaitForExitAsync();
        }
    }

    public async ValueTask DisposeAsync()
    {
        await KillAsync();
        Array.ForEach(IsUnified ? [_cpu] : (string[])[_cpu, _memory], Directory.Delete);
    }

    // Version 2 allows no limits below a group that has processes.
    private static string Create(string controller, string name)
    {
        IEnumerable<string[]> groups = File.ReadLines("/proc/self/cgroup").Select(line => line.Split(':', 3));
        string parent = IsUnified ? "" : $"/{controller}{groups.First(group => group[1].Split(',').Contains(controller))[2]}";
        return Directory.CreateDirectory($"{Root}{parent}/{name}").FullName;
    }

    private static double CpuSecondsOf(int pid)
    {
        using var process = Process.GetProcessById(pid);
        return process.TotalProcessorTime.TotalSeconds;
    }

    private int[] Pids() => [.. File.ReadLines($"{_cpu}/cgroup.procs").Select(int.Parse).Where(pid => pid > 0)];
}
