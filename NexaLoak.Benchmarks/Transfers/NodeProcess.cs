using System.Diagnostics;
using System.Globalization;
using System.Runtime.InteropServices;
using NexaLoak.Orchestrator.Processes;

namespace NexaLoak.Benchmarks.Transfers;

/// <summary>A node in a process of its own that answers each line with a line, such as a <see cref="TransferNode"/>.</summary>
internal sealed class NodeProcess : IDisposable
{
    private const int SigKill = 9;
    private const int SigStop = 19;

    private readonly Process _process;

    private NodeProcess(int id, Process process)
    {
        Id = id;
        _process = process;
    }

    public int Id { get; }

    /// <summary>What it has used so far, on all cores.</summary>
    public TimeSpan ProcessorTime
    {
        get
        {
            _process.Refresh();
            return _process.TotalProcessorTime;
        }
    }

    /// <summary>The most resident memory that it has used, in bytes.</summary>
    public long PeakMemory
    {
        get
        {
            _process.Refresh();
            return _process.PeakWorkingSet64;
        }
    }

    /// <summary>Starts a <see cref="TransferNode"/> and waits until it runs.</summary>
    /// <param name="id">Its number.</param>
    /// <param name="youngGarbageBytes">How much young garbage gathers before a collection; <c>null</c> for what .NET thinks best.</param>
    /// <param name="arguments">What it is told.</param>
    public static async Task<NodeProcess> StartAsync(int id, long? youngGarbageBytes, IEnumerable<string> arguments)
    {
        string program = Path.Combine(AppContext.BaseDirectory, "NexaLoak.Benchmarks.dll");
        var start = new ProcessStartInfo("dotnet", ["exec", program, "snapshot-transfer", "node", .. arguments]);
        if (youngGarbageBytes is long bytes)
        {
            start.Environment["DOTNET_GCGen0MaxBudget"] = "0x" + bytes.ToString("x", CultureInfo.InvariantCulture);
        }

        return await StartAsync(id, start);
    }

    /// <summary>Starts a program and waits for its first line.</summary>
    public static async Task<NodeProcess> StartAsync(int id, ProcessStartInfo start)
    {
        NodeProcess node = Start(id, start);
        await node.ReadAsync();
        return node;
    }

    /// <summary>Starts a program that says nothing before it is asked.</summary>
    public static NodeProcess Start(int id, ProcessStartInfo start)
    {
        start.RedirectStandardInput = true;
        start.RedirectStandardOutput = true;
        return new NodeProcess(id, Process.Start(start)!);
    }

    /// <summary>Asks for something and waits for the answer.</summary>
    public async Task<double[]> AskAsync(string request)
    {
        await _process.StandardInput.WriteLineAsync(request);
        await _process.StandardInput.FlushAsync();
        string answer = await ReadAsync();
        return answer == "ok" ? [] : [.. answer.Split(' ').Select(static number => double.Parse(number, CultureInfo.InvariantCulture))];
    }

    public async Task<NodeView> LookAsync() => NodeView.Of(await AskAsync("status"));

    /// <summary>Kills the process, or freezes it with its connections open.</summary>
    public void Stop(bool silently)
    {
        if (Kill(_process.Id, silently ? SigStop : SigKill) != 0)
        {
            throw new InvalidOperationException($"Cannot signal node {Id}: {Marshal.GetLastPInvokeErrorMessage()}.");
        }
    }

    public void Dispose()
    {
        _process.Kill();
        _process.WaitForExit();
        _process.Dispose();
    }

    public async Task<string> ReadAsync()
    {
        if (await _process.StandardOutput.ReadLineAsync() is { } line)
        {
            return line;
        }

        await _process.WaitForExitAsync();
        throw new InvalidOperationException($"Node {Id} ended with {ExitStatus.Describe(_process.ExitCode)}. Its errors are above.");
    }

    [DllImport("libc", EntryPoint = "kill", SetLastError = true)]
    private static extern int Kill(int process, int signal);
}
