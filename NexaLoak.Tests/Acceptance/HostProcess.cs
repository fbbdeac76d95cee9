using System.Diagnostics;
using System.Text;
using NUnit.Framework;

namespace NexaLoak.Tests.Acceptance;

/// <summary>A process on the machine that runs the tests. Disposing it kills it and its descendants.</summary>
internal sealed class HostProcess : IAsyncDisposable
{
    private static readonly TimeSpan DefaultTimeout = TimeSpan.FromMinutes(7);

    private readonly Process _process;
    private readonly StringBuilder _output = new();
    private readonly StringBuilder _error = new();

    public HostProcess(params string[] command)
    {
        _process = Process.Start(new ProcessStartInfo(command[0], command[1..])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        })!;
        _process.OutputDataReceived += (_, line) => Append(_output, line.Data);
        _process.ErrorDataReceived += (_, line) => Append(_error, line.Data);
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
    }

    public bool HasExited => _process.HasExited;

    public long ResidentBytes
    {
        get
        {
            _process.Refresh();
            return _process.WorkingSet64;
        }
    }

    /// <summary>The complete lines of standard output so far.</summary>
    public string Output => Read(_output);

    /// <summary>The complete lines of standard error so far.</summary>
    public string Error => Read(_error);

    public static async Task<CommandResult> RunAsync(string[] command, byte[]? input = null, TimeSpan? timeout = null)
    {
        await using var process = new HostProcess(command);
        return await process.FinishAsync(input, timeout);
    }

    /// <summary>Sends the input, closes standard input, and waits for the exit. A timeout fails the test.</summary>
    public async Task<CommandResult> FinishAsync(byte[]? input = null, TimeSpan? timeout = null)
    {
        using var deadline = new CancellationTokenSource(timeout ?? DefaultTimeout);
        try
        {
            await _process.StandardInput.BaseStream.WriteAsync(input, deadline.Token);
            _process.StandardInput.Close();
            await _process.WaitForExitAsync(deadline.Token);
        }
        catch (Exception error) when (error is OperationCanceledException or IOException)
        {
            string reason = error is IOException ? "did not read its input" : "timed out";
            Assert.Fail($"{_process.StartInfo.FileName} {string.Join(' ', _process.StartInfo.ArgumentList)} {reason}:\n{Output}{Error}");
        }

        return new CommandResult(_process.ExitCode, Output, Error);
    }

    public async ValueTask DisposeAsync()
    {
        if (!HasExited)
        {
            _process.Kill(entireProcessTree: true);
            await Eventually.Holds(() => HasExited, "a killed process exits");
        }

        _process.Dispose();
    }

    private static void Append(StringBuilder text, string? line)
    {
        lock (text)
        {
            text.Append(line is null ? "" : line + '\n');
        }
    }

    private static string Read(StringBuilder text)
    {
        lock (text)
        {
            return text.ToString();
        }
    }
}
