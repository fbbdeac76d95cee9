using NUnit.Framework;

namespace NexaLoak.Tests.Released;

/// <summary>Private network, mount and PID namespaces. Programs inside can use fixed addresses, and all end with the sandbox.</summary>
internal sealed class Sandbox : IAsyncDisposable
{
    // The shell also ends when the test process dies and its input closes.
    private readonly ProgramRun _init = ProgramRun.StartCommand(
        "unshare", "--net", "--mount", "--pid", "--fork", "--mount-proc", "--kill-child",
        "bash", "-ec", "mount -t tmpfs none /run; ip link set lo up; echo ready; read -r");

    private readonly List<ProgramRun> _started = [];

    /// <summary>Waits until programs can be started. Skips the test where namespaces are not permitted.</summary>
    public async Task OpenAsync()
    {
        await Eventually.Holds(() => _init.HasExited || _init.Output.Count > 0, "the namespaces exist");
        if (_init.HasExited)
        {
            throw Prerequisites.Missing("namespaces", string.Concat((await _init.WaitAsync(Eventually.Limit)).Errors));
        }
    }

    /// <summary>Starts a program in the background. Its first line of output is its PID in the sandbox.</summary>
    public ProgramRun Start(params IEnumerable<string> command)
    {
        _started.Add(Enter(["sh", "-c", """echo $$; exec "$@" """, "sh", .. command]));
        return _started[^1];
    }

    /// <summary>Sends a signal to a program from <see cref="Start"/>, and waits for its end.</summary>
    public async Task<ProgramResult> StopAsync(ProgramRun run, string signal = "TERM")
    {
        await Eventually.Holds(() => run.Output.Count > 0, "the program has started");
        run.ExpectExit();
        await RunAsync("kill", $"-{signal}", run.Output.First());
        return await run.WaitAsync(Eventually.Limit);
    }

    public async Task<ProgramResult> RunAsync(params IEnumerable<string> command)
    {
        using ProgramRun run = Enter(command);
        return await run.WaitAsync(Eventually.Limit);
    }

    /// <summary>Runs a program that must succeed, and returns its output.</summary>
    public async Task<string> OutputOfAsync(params string[] command)
    {
        ProgramResult result = await RunAsync(command);
        Assert.That(result.ExitCode, Is.Zero, string.Join('\n', [string.Join(' ', command), .. result.Output, .. result.Errors]));
        return string.Join('\n', result.Output);
    }

    public async ValueTask DisposeAsync()
    {
        _started.ForEach(run => run.ExpectExit());

        // Ending the first process of a PID namespace makes the kernel kill all others in it.
        _init.Dispose();
        foreach (ProgramRun run in _started)
        {
            await run.WaitAsync(Eventually.Limit);
            run.Dispose();
        }
    }

    private ProgramRun Enter(IEnumerable<string> command)
    {
        string own = $"/proc/{_init.Pid}/ns";
        return ProgramRun.StartCommand(
            ["no_proxy=*", "nsenter", $"--net={own}/net", $"--mount={own}/mnt", $"--pid={own}/pid_for_children", .. command]);
    }
}
