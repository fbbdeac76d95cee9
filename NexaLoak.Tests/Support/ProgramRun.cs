using System.Collections.Concurrent;
using System.Diagnostics;
using NUnit.Framework;

namespace NexaLoak.Tests.Support;

/// <summary>Runs <c>nexaloak</c> or any other program. A command may begin with what <c>env</c> takes: options, then variables.</summary>
internal sealed class ProgramRun : IDisposable
{
    /// <summary>The limit for a command that does real work, such as an installation.</summary>
    public static readonly TimeSpan LongLimit = TimeSpan.FromMinutes(7);

    private readonly Process _process;
    private readonly ConcurrentQueue<string> _output = new();
    private readonly ConcurrentQueue<string> _errors = new();
    private readonly bool _killsTree;
    private readonly Action<string>? _log;
    private readonly string _owner = ProcessFailuresAttribute.CurrentOwner;
    private volatile bool _isExitExpected;
    private volatile bool _isOutputClosed;
    private int _linesRead;

    private ProgramRun(IEnumerable<string> command, bool killsTree, Action<string>? log = null)
    {
        Prerequisites.Require(OperatingSystem.IsLinux(), "linux", "Tests start their programs with GNU env.");

        // A shell lets its background jobs ignore Ctrl-C, and whatever they start inherits that: here it shall be heard in any case.
        var start = new ProcessStartInfo("env", ["--default-signal=HUP,INT,QUIT", .. command])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };

        // One that is killed would leave what a debugger needs of it.
        start.Environment["DOTNET_EnableDiagnostics"] = "0";
        (_process, _killsTree, _log) = (Process.Start(start)!, killsTree, log);
        _process.OutputDataReceived += (_, line) => _isOutputClosed = !Keep(_output, line.Data);
        _process.ErrorDataReceived += (_, line) => Keep(_errors, line.Data);
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
        _process.Exited += (_, _) => RecordFailure();
        _process.EnableRaisingEvents = true;
    }

    public int Pid => _process.Id;

    public bool HasExited => _process.HasExited;

    /// <summary>For example "exit code 139 (signal 11)". Like a shell, .NET adds 128 to the number of a fatal signal.</summary>
    public string Status =>
        !HasExited
            ? "no exit code yet"
            : $"exit code {_process.ExitCode}{(_process.ExitCode - 128 is > 0 and <= 64 and var signal ? $" (signal {signal})" : "")}";

    public IReadOnlyCollection<string> Output => _output;

    public IReadOnlyCollection<string> Errors => _errors;

    /// <summary>The complete lines of standard output so far.</summary>
    public string Text => ProgramResult.Join(_output);

    public string ErrorText => ProgramResult.Join(_errors);

    public StreamWriter Input => _process.StandardInput;

    public long ResidentBytes
    {
        get
        {
            _process.Refresh();
            return _process.WorkingSet64;
        }
    }

    /// <summary>How <c>nexaloak</c> is started. <c>NEXALOAK_PROGRAM</c> may name the single file that servers get, which has to pass the same tests.</summary>
    public static IReadOnlyList<string> Nexaloak { get; } =
        Environment.GetEnvironmentVariable("NEXALOAK_PROGRAM") is { Length: > 0 } file ? [file] : CommandOf("nexaloak.dll");

    public static ProgramRun Start(params string[] arguments) => StartCommand([.. Nexaloak, .. arguments]);

    /// <summary>Starts another program of this repository.</summary>
    public static ProgramRun StartFile(string file, params string[] arguments) => StartCommand([.. CommandOf(file), .. arguments]);

    /// <summary>Starts any program. Its children outlive a kill, as they do after a crash.</summary>
    public static ProgramRun StartCommand(params IEnumerable<string> command) => new(command, killsTree: false);

    /// <summary>Starts a program whose descendants are killed with it. The log gets each line of both streams.</summary>
    public static ProgramRun StartTree(IEnumerable<string> command, Action<string>? log = null) => new(command, killsTree: true, log);

    /// <summary>Runs any program to the end.</summary>
    public static async Task<ProgramResult> RunCommandAsync(IEnumerable<string> command, byte[]? input = null, TimeSpan? limit = null)
    {
        using ProgramRun run = StartTree(command);
        return await run.FinishAsync(input, limit);
    }

    /// <summary>Runs any program to the end, and returns its standard output. A failure fails the test.</summary>
    public static async Task<string> CheckAsync(params string[] command) =>
        (await RunCommandAsync(command)).Require(string.Join(' ', command));

    /// <summary>Runs <c>nexaloak</c> to the end.</summary>
    public static async Task<ProgramResult> RunAsync(params string[] arguments)
    {
        using ProgramRun run = Start(arguments);
        return await run.WaitAsync();
    }

    /// <summary>Sends the input, closes standard input, and waits for the exit.</summary>
    public async Task<ProgramResult> FinishAsync(byte[]? input = null, TimeSpan? limit = null)
    {
        try
        {
            await Input.BaseStream.WriteAsync(input).AsTask().WaitAsync(limit ?? LongLimit);
            Input.Close();
        }
        catch (Exception error) when (error is IOException or TimeoutException)
        {
            Fail("did not read its input");
        }

        return await WaitAsync(limit ?? LongLimit);
    }

    /// <summary>Waits for the exit, with standard input left open. A timeout fails the test.</summary>
    public async Task<ProgramResult> WaitAsync(TimeSpan? limit = null)
    {
        using var deadline = new CancellationTokenSource(limit ??= Eventually.Limit);
        try
        {
            await _process.WaitForExitAsync(deadline.Token);
        }
        catch (OperationCanceledException)
        {
            Fail($"did not end within {limit}");
        }

        return new ProgramResult(_process.ExitCode, [.. _output], [.. _errors]);
    }

    /// <summary>Waits for the next line of standard output; <c>null</c> after the last one.</summary>
    public async Task<string?> ReadLineAsync()
    {
        await Eventually.Holds(() => _isOutputClosed || _output.Count > _linesRead, "the program prints a line");
        return _output.ElementAtOrDefault(_linesRead++);
    }

    /// <summary>Asks the process to end, and waits until it has.</summary>
    /// <returns>Its exit code.</returns>
    public async Task<int> TerminateAsync(string signal = "TERM")
    {
        ExpectExit();
        await SignalAsync(_process.Id, signal);
        return (await WaitAsync()).ExitCode;
    }

    public static async Task SignalAsync(int pid, string signal)
    {
        await RunCommandAsync(["kill", "-s", signal, $"{pid}"]);
        if (signal == "STOP")
        {
            // Each thread goes on until the kernel comes by.
            await Eventually.Holds(
                () => Directory.EnumerateDirectories($"/proc/{pid}/task").All(thread => StateOf(thread) is 'T' or ' '),
                "the process stands still"
            );
        }
    }

    /// <summary>From now on, an exit is the test's own doing, and is not recorded as a failure.</summary>
    public void ExpectExit()
    {
        RecordFailure();
        _isExitExpected = true;
    }

    /// <summary>Kills the process if it still runs, and waits until its output has ended.</summary>
    public void Kill()
    {
        ExpectExit();
        if (!_process.HasExited)
        {
            _process.Kill(_killsTree);
            _process.WaitForExit();
        }
    }

    public void Dispose()
    {
        Kill();
        _process.Dispose();
    }

    private static string[] CommandOf(string file) => ["dotnet", "exec", Path.Combine(AppContext.BaseDirectory, file)];

    private string CommandLine => string.Join(' ', _process.StartInfo.ArgumentList.Skip(1));

    private void Fail(string reason) => Assert.Fail($"{CommandLine} {reason}. It wrote:\n{Text}{ErrorText}");

    private void RecordFailure()
    {
        if (!_isExitExpected && _process is { HasExited: true, ExitCode: not 0 })
        {
            ProcessFailuresAttribute.Record(_owner, $"{CommandLine} ended with {Status}.");
        }
    }

    private bool Keep(ConcurrentQueue<string> lines, string? line)
    {
        if (line is not null)
        {
            lines.Enqueue(line);
            _log?.Invoke(line);
        }

        return line is not null;
    }

    // One letter behind the name in brackets; a blank for a thread that has ended.
    private static char StateOf(string thread)
    {
        try
        {
            string stat = File.ReadAllText(Path.Combine(thread, "stat"));
            return stat[stat.LastIndexOf(')') + 2];
        }
        catch (IOException)
        {
            return ' ';
        }
    }
}
