using System.Diagnostics;
using System.Globalization;
using Raft.Jepsen.Processes;

namespace Raft.Jepsen.Running.Processes;

/// <summary>
/// A program and its children, in a session of their own. Signals reach all of them, so a fault also hits a service behind a script. The
/// group ends with its first process, and with the harness, even if that is killed while the group is suspended.
/// </summary>
internal sealed class ProcessGroup : IAsyncDisposable
{
    // The program starts only after the harness has sent a line, which it does once the guard runs.
    private const string StartScript = """read -r _ && exec "$@" </dev/null""";

    // The guard's input ends when the harness does.
    private const string GuardScript = """read -r _; kill -KILL "-$1" """;

    private const int PollMs = 2;

    private static readonly TimeSpan OutputLimit = TimeSpan.FromSeconds(10);

    private readonly Process _first;
    private readonly Process _guard;
    private readonly Task _ended;
    private volatile bool _isStopping;

    private ProcessGroup(Process first, Process guard)
    {
        (_first, _guard, Id) = (first, guard, first.Id);
        _ended = CleanUpAsync();
    }

    /// <summary>The ID of the first process, and of the group.</summary>
    public int Id { get; }

    /// <summary>How the first process ended: 128 plus the signal, if one ended it. <c>null</c> until the whole group has ended.</summary>
    public int? ExitCode { get; private set; }

    /// <exception cref="HarnessException">The shell cannot be started. A missing program ends with code 127 instead.</exception>
    public static async Task<ProcessGroup> StartAsync(
        ChildLauncher launcher,
        IReadOnlyList<string> command,
        IReadOnlyDictionary<string, string> environment,
        Action<string> onLine
    )
    {
        Process first = await launcher.StartAsync([.. Shell(StartScript), .. command], environment).ConfigureAwait(false);
        Process guard;
        try
        {
            guard = await launcher.StartAsync([.. Shell(GuardScript), $"{first.Id}"]).ConfigureAwait(false);
        }
        catch (HarnessException)
        {
            first.Kill();
            first.Dispose();
            throw;
        }

        first.OutputDataReceived += OnData;
        first.ErrorDataReceived += OnData;
        first.BeginOutputReadLine();
        first.BeginErrorReadLine();
        await WaitUntilAsync(() => HasOwnGroup(first) && HasOwnGroup(guard)).ConfigureAwait(false);
        if (!first.HasExited)
        {
            await first.StandardInput.WriteLineAsync().ConfigureAwait(false);
        }

        return new ProcessGroup(first, guard);

        void OnData(object sender, DataReceivedEventArgs line)
        {
            if (line.Data is { } text)
            {
                onLine(text);
            }
        }
    }

    /// <summary>The IDs of the processes that have not ended.</summary>
    public IEnumerable<int> Members() => Living().Select(static process => process.Id);

    /// <summary>Sends SIGSTOP, and returns when the kernel has stopped every process.</summary>
    public Task SuspendAsync() =>
        WaitUntilAsync(() =>
        {
            Signal(Signals.Suspend);
            return Living().All(static process => process.State is 'T' or 't');
        });

    public void Resume() => Signal(Signals.Resume);

    /// <summary>Sends SIGTERM. Returns false if a process still runs after the limit.</summary>
    public async Task<bool> StopAsync(TimeSpan limit)
    {
        _isStopping = true;
        Signal(Signals.RequestEnd);
        await _ended.WaitAsync(limit).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return _ended.IsCompleted;
    }

    /// <summary>Sends SIGKILL, and returns when all processes have ended and their output has been read. Idempotent.</summary>
    public async ValueTask DisposeAsync()
    {
        _isStopping = false;
        Signal(Signals.Kill);
        await _ended.ConfigureAwait(false);
    }

    private static string[] Shell(string script) => ["setsid", "sh", "-c", script, "sh"];

    private static bool HasOwnGroup(Process process) => process.HasExited || ProcessStat.Read(process.Id)?.Group == process.Id;

    private static async Task WaitUntilAsync(Func<bool> condition)
    {
        while (!condition())
        {
            await Task.Delay(PollMs).ConfigureAwait(false);
        }
    }

    private IEnumerable<ProcessStat> Living() =>
        Directory
            .EnumerateDirectories("/proc")
            .Select(static path => int.TryParse(Path.GetFileName(path), CultureInfo.InvariantCulture, out int id) ? id : 0)
            .Where(id => id > 0 && Signals.GroupOf(id) == Id)
            .Select(ProcessStat.Read)
            .OfType<ProcessStat>()
            .Where(static process => !process.HasEnded);

    /// <summary>Once the group has ended, its ID may be another's.</summary>
    private void Signal(Action<int> send)
    {
        if (!_ended.IsCompleted)
        {
            send(-Id);
        }
    }

    private async Task CleanUpAsync()
    {
        var exited = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _first.Exited += (_, _) => exited.TrySetResult();
        _first.EnableRaisingEvents = true;
        await (_first.HasExited ? Task.CompletedTask : exited.Task).ConfigureAwait(false);
        int code = _first.ExitCode;

        // A script may end at SIGTERM before the service that it has started.
        await WaitUntilAsync(() => !_isStopping || !Living().Any()).ConfigureAwait(false);
        Signals.Kill(-Id);
        await WaitUntilAsync(() => !Living().Any()).ConfigureAwait(false);
        _guard.Kill();
        await _guard.WaitForExitAsync().ConfigureAwait(false);

        // A daemon that has left the group may keep the output open.
        await _first.WaitForExitAsync().WaitAsync(OutputLimit).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        ExitCode = code;
        Close(_guard.StandardInput, _guard.StandardOutput, _guard.StandardError, _guard, _first.StandardInput, _first);

        static void Close(params IDisposable[] parts) => Array.ForEach(parts, static part => part.Dispose());
    }
}
