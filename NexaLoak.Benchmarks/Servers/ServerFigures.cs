using System.Diagnostics;
using NexaLoak.Orchestrator.Demo.Networks;
using NexaLoak.Orchestrator.Demo.Processes;

namespace NexaLoak.Benchmarks.Servers;

/// <summary>Whole servers with limited CPU and memory. <c>server --program FILE [--wave MINUTES]</c></summary>
internal sealed class ServerFigures(INetworkScenario trial) : INetworkScenario
{
    // Set only for the process in the new namespaces.
    private const string FolderVariable = "NEXALOAK_BENCHMARK_FOLDER";

    /// <inheritdoc/>
    public string Name => trial.Name;

    /// <returns>0 if every connection was served, and in a wave no working server left DNS or ran out of memory.</returns>
    public static async Task<int> RunAsync(string[] args)
    {
        int minutes = 0;
        if (
            args is not ["--program", var program, .. var rest]
            || !(rest is [] || (rest is ["--wave", var length] && int.TryParse(length, out minutes) && minutes > 0))
            || !File.Exists(program)
            || !Environment.IsPrivilegedProcess
            || !((string[])["xray", "systemd-socket-activate"]).All(OwnNetworks.IsOnPath)
        )
        {
            await Console.Error.WriteLineAsync(
                "Usage, as root and with xray and systemd installed: server --program FILE [--wave MINUTES]"
            );
            return 2;
        }

        if (Environment.GetEnvironmentVariable(FolderVariable) is not null)
        {
            OwnProgram.Command = [Path.GetFullPath(program)];
            var figures = new ServerFigures(minutes > 0 ? new WaveTrial() : new CostTrial());
            return await new NetworkRun(figures, TimeSpan.FromMinutes(minutes), isJson: false, Console.Out).RunAsync(isXray: true) ? 0 : 1;
        }

        await using var disk = new ScratchFolder();
        string[] command = ["env", $"{FolderVariable}={disk.Path}", "dotnet", typeof(ServerFigures).Assembly.Location, "server", .. args];
        using Process inside = Process.Start("unshare", ["--net", "--pid", "--mount-proc", "--kill-child", .. command]);
        await inside.WaitForExitAsync();
        return inside.ExitCode;
    }

    /// <inheritdoc/>
    public async Task RunAsync(NetworkFleet fleet, CancellationToken cancellationToken)
    {
        // A demo keeps its files in memory, where they would count against the limits and cause no disk writes.
        await fleet.World.RunAsync($"mount --bind \"${FolderVariable}\" {fleet.Folder}", cancellationToken);
        await trial.RunAsync(fleet, cancellationToken);
    }
}
