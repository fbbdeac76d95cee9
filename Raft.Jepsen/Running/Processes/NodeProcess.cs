using Raft.Jepsen.Running.Disks;
using Raft.Jepsen.Running.Faults;
using Raft.Jepsen.Running.Network;

namespace Raft.Jepsen.Running.Processes;

/// <summary>One node: a program that can be killed, suspended and started again on its data. Safe to use from any thread.</summary>
/// <param name="launcher">Starts the process. Owned.</param>
/// <param name="launch">How it is started.</param>
/// <param name="log">File that gets what the process writes, one run behind the other.</param>
/// <param name="faults">Lets its disk and clocks go wrong; <c>null</c> when nothing is loaded into the process.</param>
/// <param name="disk">The disk that its data is on; <c>null</c> when it has none of its own. Owned.</param>
internal sealed class NodeProcess(
    ChildLauncher launcher, NodeLaunch launch, string log, FaultSettings? faults = null, NodeDisk? disk = null) : IAsyncDisposable
{
    private const int KeptLines = 20;
    private static readonly TimeSpan EndLimit = TimeSpan.FromSeconds(10);

    private readonly SemaphoreSlim _gate = new(1);
    private readonly Lock _logGate = new();
    private readonly StreamWriter _log = new(log, append: true) { AutoFlush = true };
    private readonly Queue<string> _lastLines = new();
    private volatile ProcessGroup? _process;
    private volatile bool _mayEnd;
    private bool _suspended;
    private bool _expectEnd = true;

    /// <summary>How it is started.</summary>
    public NodeLaunch Launch => launch;

    /// <summary>The node.</summary>
    public ulong Id => launch.Id;

    /// <summary>Lets its disk and clocks go wrong; <c>null</c> when nothing is loaded into the process.</summary>
    public FaultSettings? Faults => faults;

    /// <summary>The disk that its data is on; <c>null</c> when it has none of its own.</summary>
    public NodeDisk? Disk => disk;

    /// <summary>Its data folder, as this process sees it.</summary>
    public string Data => disk?.DataFromOutside ?? launch.Data;

    /// <summary>Somebody harms the node in a way that may end it, and will look after it.</summary>
    public bool MayEnd
    {
        get => _mayEnd;
        set => _mayEnd = value;
    }

    /// <summary>How often it was started.</summary>
    public int Starts { get; private set; }

    /// <summary>Nobody has stopped it, and it does not run: it gave up by itself.</summary>
    public bool HasDied => !_expectEnd && !MayEnd && ExitCode is not null;

    /// <summary>The process runs, or is suspended.</summary>
    public bool IsAlive => _process is { ExitCode: null };

    /// <summary>How the last start ended: 128 and the signal, when one ended it. <c>null</c> while it runs.</summary>
    public int? ExitCode => _process?.ExitCode;

    /// <summary>The process id of the last start; 0 before the first.</summary>
    public int Pid => _process?.Id ?? 0;

    /// <summary>The last lines that the process wrote since its start, without stack frames.</summary>
    public IReadOnlyList<string> LastLines
    {
        get
        {
            lock (_logGate)
            {
                return [.. _lastLines];
            }
        }
    }

    /// <summary>Its last output, for an error message.</summary>
    public string DescribeOutput()
        => LastLines is { Count: > 0 } lines
            ? $"Its last output, from {log}:{string.Concat(lines.Select(line => $"\n    {line}"))}"
            : "It has printed nothing.";

    /// <summary>Whether a process is the program or one of its children.</summary>
    public bool HasProcess(int pid) => _process is { } group && group.Members().Contains(pid);

    /// <summary>Whether one of its processes has a socket open; see <see cref="SocketOwner"/>.</summary>
    public bool HasSocket(string socket)
        => _process is { ExitCode: null } group && group.Members().Any(pid => SocketOwner.Has(pid, socket));

    /// <summary>Starts the node on whatever data it has; does nothing while it runs.</summary>
    /// <exception cref="HarnessException">It can't be started.</exception>
    public Task StartAsync() => ExclusivelyAsync(async () =>
    {
        if (IsAlive)
        {
            return;
        }

        _process = null;
        ForgetLines();

        // The fault shim is for the program only, and not for the shell that starts it.
        string[] shim = faults is null ? [] : ["env", .. faults.Environment.Select(variable => $"{variable.Key}={variable.Value}")];
        _process = await ProcessGroup.StartAsync(launcher, [.. shim, .. launch.Command], launch.Environment, Keep).ConfigureAwait(false);
        (_suspended, _expectEnd) = (false, false);
        Starts++;
    });

    /// <summary>Ends the process at once, as a crash would (SIGKILL), also while it is suspended.</summary>
    public Task KillAsync() => ExclusivelyAsync(KillNowAsync);

    /// <summary>Removes its data, as when its disk is lost. It must not run.</summary>
    public void RemoveData()
    {
        if (Directory.Exists(Data))
        {
            Directory.Delete(Data, recursive: true);
        }
    }

    /// <summary>Asks the process to end (SIGTERM), and kills it when it takes too long.</summary>
    public Task StopAsync() => ExclusivelyAsync(async () =>
    {
        _expectEnd = true;
        if (_process is { } process && !_suspended && !await process.StopAsync(EndLimit).ConfigureAwait(false))
        {
            Keep($"harness: the node did not stop within {EndLimit.TotalSeconds} s and is killed");
        }

        await KillNowAsync().ConfigureAwait(false);
    });

    /// <summary>Suspends the process (SIGSTOP), and returns when it stands still. False when it does not run.</summary>
    public async Task<bool> SuspendAsync()
    {
        bool suspended = false;
        await ExclusivelyAsync(async () =>
        {
            if (_process is { ExitCode: null } process)
            {
                await process.SuspendAsync().ConfigureAwait(false);
                suspended = _suspended = true;
            }
        }).ConfigureAwait(false);
        return suspended;
    }

    /// <summary>Lets the process go on (SIGCONT) if it is suspended.</summary>
    public Task ResumeAsync() => ExclusivelyAsync(() =>
    {
        if (_suspended)
        {
            _process?.Resume();
        }

        _suspended = false;
        return Task.CompletedTask;
    });

    /// <summary>Ends the process for good. Whoever suspends or resumes the node later finds that it does not run.</summary>
    public async ValueTask DisposeAsync()
    {
        await ExclusivelyAsync(async () =>
        {
            await KillNowAsync().ConfigureAwait(false);
            _process = null;
        }).ConfigureAwait(false);
        launcher.Dispose();
        disk?.Dispose();
        lock (_logGate)
        {
            _log.Dispose();
        }
    }

    private async Task KillNowAsync()
    {
        _expectEnd = true;
        if (_process is { } process)
        {
            await process.DisposeAsync().ConfigureAwait(false);
        }

        _suspended = false;
    }

    private async Task ExclusivelyAsync(Func<Task> action)
    {
        await _gate.WaitAsync().ConfigureAwait(false);
        try
        {
            await action().ConfigureAwait(false);
        }
        finally
        {
            _gate.Release();
        }
    }

    private void ForgetLines()
    {
        lock (_logGate)
        {
            _lastLines.Clear();
        }
    }

    private void Keep(string line)
    {
        lock (_logGate)
        {
            if (_log.BaseStream is null)
            {
                return;
            }

            _log.WriteLine(line);
            if (!line.TrimStart().StartsWith("at ", StringComparison.Ordinal))
            {
                _lastLines.Enqueue(line);
            }

            if (_lastLines.Count > KeptLines)
            {
                _lastLines.Dequeue();
            }
        }
    }
}
