using System.Diagnostics;
using System.Globalization;

namespace NexaLoak.Orchestrator.Demo.Emulators.Clouds;

/// <summary>Runs each server by a command of its own, called with the server's address and the file that it reads at its first start. The server lives as long as the command does.</summary>
/// <param name="command">The command.</param>
internal sealed class CommandRoom(string command) : IMachineRoom
{
    /// <inheritdoc/>
    public async Task<IAsyncDisposable> StartAsync(EmulatedMachine machine, CancellationToken cancellationToken)
    {
        string file = Path.Combine(Path.GetTempPath(), string.Create(CultureInfo.InvariantCulture, $"nexaloak-machine-{Environment.ProcessId}-{machine.Number}"));
        await File.WriteAllTextAsync(file, machine.UserData, cancellationToken);
        Process process = Process.Start(command, [machine.Address, file]);
        process.Exited += ReportFailure;
        process.EnableRaisingEvents = true;
        return new RunningMachine(process, file);
    }

    private static void ReportFailure(object? sender, EventArgs arguments)
    {
        if (sender is Process { ExitCode: not 0 and var code } process)
        {
            Console.Error.WriteLine($"The machine {process.StartInfo.ArgumentList[0]} ended with exit code {code}.");
        }
    }

    private sealed class RunningMachine(Process process, string file) : IAsyncDisposable
    {
        public async ValueTask DisposeAsync()
        {
            process.Exited -= ReportFailure;
            process.Kill(entireProcessTree: true);
            await process.WaitForExitAsync();
            process.Dispose();
            File.Delete(file);
        }
    }
}
