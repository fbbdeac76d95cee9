using NexaLoak.Orchestrator.Demo.Networks;
using NexaLoak.Orchestrator.Demo.Processes;
using NexaLoak.Orchestrator.Processes;

namespace NexaLoak.Benchmarks.Blocks;

/// <summary>
/// The time from each kind of block until a client loads a page again, with default timers. <c>blocks --program FILE [KIND/OBSERVER...]</c>
/// </summary>
internal static class BlockFigures
{
    private const string Inside = "--in-own-network";

    private static readonly string[] Cases =
    [
        .. from kind in Censor.Kinds from observer in BlockTrial.Observers select $"{kind}/{observer}",
        .. from kind in Censor.Kinds.Take(2) from observer in BlockTrial.Globalping.Keys select $"{kind}/{observer}",
    ];

    /// <returns>0 if every case was measured, whatever its result.</returns>
    public static async Task<int> RunAsync(string[] args)
    {
        if (args is [Inside, var build, var one] && one.Split('/') is [var kind, var observer])
        {
            OwnProgram.Command = [build];
            var trial = new BlockTrial(kind, observer);
            return await new NetworkRun(trial, BlockTrial.Limit, isJson: false, Console.Out).RunAsync(isXray: true) ? 0 : 1;
        }

        if (
            args is not ["--program", var program, .. var chosen]
            || chosen.Except(Cases).Any()
            || !File.Exists(program)
            || !Environment.IsPrivilegedProcess
            || !OwnNetworks.IsOnPath("xray")
        )
        {
            await Console.Error.WriteLineAsync(
                $"Usage, as root and with xray and sshd: blocks --program FILE [{string.Join('|', Cases)}]..."
            );
            return 2;
        }

        // The cases are mostly idle, so they run side by side. Their setup is not, so each waits for that of the last.
        using var launcher = new ChildLauncher();
        List<ChildProcess> runs = [];
        foreach (string name in chosen.Length > 0 ? chosen : Cases)
        {
            runs.Add(await StartAsync(launcher, Path.GetFullPath(program), name));
        }

        int[] codes = await Task.WhenAll(runs.Select(run => run.Exited));
        foreach (ChildProcess run in runs)
        {
            string? result = run.LastLines.LastOrDefault(line => line.Contains(BlockTrial.Result, StringComparison.Ordinal));
            Console.WriteLine($"{run.Name}: {result?.Split(BlockTrial.Result)[1] ?? "not measured"}");
            await run.DisposeAsync();
        }

        return codes.Max();
    }

    private static async Task<ChildProcess> StartAsync(ChildLauncher launcher, string program, string name)
    {
        string[] command = ["dotnet", typeof(BlockFigures).Assembly.Location, "blocks", Inside, program, name];
        ChildProcess run = await launcher.StartAsync(name, ["unshare", "--net", "--pid", "--mount-proc", "--kill-child", .. command]);
        var isSetUp = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        run.Said += line =>
        {
            Console.Error.WriteLine($"{name}: {line}");
            if (line.Contains(BlockTrial.Ready, StringComparison.Ordinal))
            {
                isSetUp.TrySetResult();
            }
        };
        await Task.WhenAny(isSetUp.Task, run.Exited);
        return run;
    }
}
