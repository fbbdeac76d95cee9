using System.Globalization;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Processes;
using NexaLoak.Orchestrator.Remote;
using NexaLoak.Orchestrator.Up.Preflight;

namespace NexaLoak.Orchestrator.Up.Stages;

/// <summary>Brings the package to all servers that lack it at once, and the TCP settings and ufw rules to the new ones.</summary>
internal sealed class InstallStage(UpPlan plan, FleetConnections connections, UpProgress progress)
{
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        PlannedServer[] servers = [.. plan.Servers.Where(server => server.NeedsInstallation)];
        string names = string.Join(", ", servers.Select(server => server.Name));
        progress.Begin("install", names.Length > 0 ? $"installing NexaLoak on {names}" : "all servers have NexaLoak");

        // A fixed name, so that a run that is killed leaves nothing that the next one does not replace.
        string scratch = Path.Combine(FleetProfile.ConfigDirectory, "up.tmp");
        Directory.CreateDirectory(scratch);
        try
        {
            string package = plan.Package?.File ?? Path.Combine(scratch, "nexaloak.deb");
            if (plan.Package is { File: null })
            {
                using var launcher = new ChildLauncher();
                await OwnPackage.PackAsync(package, launcher, cancellationToken);
            }

            await Task.WhenAll(servers.Select(server => PrepareAsync(server, package, cancellationToken)));
        }
        finally
        {
            Directory.Delete(scratch, recursive: true);
        }
    }

    private async Task PrepareAsync(PlannedServer server, string package, CancellationToken cancellationToken)
    {
        ServerConnection connection = connections[server.Facts.Host];
        if (ServerPackage.IsNeededOn(server.Facts, plan.Package))
        {
            await connection.UploadAsync(package, "nexaloak.deb", cancellationToken);
            progress.Detail($"{server.Name}: the package is uploaded");
            await connection.StepAsync("install the package", ["install_nexaloak"], "", cancellationToken);
        }

        if (!server.IsNew)
        {
            progress.Detail($"{server.Name}: installed again");
            return;
        }

        IEnumerable<string> ports = server.Ports.Select(port => port.ToString(CultureInfo.InvariantCulture));
        await connection.StepAsync("change the network settings", ["prepare", .. ports], "", cancellationToken);
        progress.Detail($"{server.Name}: installed{(server.Facts.Has("ufw") ? $"; ufw allows TCP {string.Join(", ", ports)}" : "")}");
    }
}
