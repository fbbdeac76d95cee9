using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Orchestrator.Recovery;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Up.Preflight;

/// <summary>The checks of <c>up --restore</c>.</summary>
internal static class RestoreCheck
{
    /// <summary>The name under which the fleet is restored: the requested one, or else the backup's main name.</summary>
    /// <exception cref="OperatorException">The backup does not have the requested name.</exception>
    public static string NameOf(OpenedBackup backup, string requested) =>
        requested.Length == 0 ? backup.Names[0]
        : backup.Names.Contains(requested) ? requested
        : throw new OperatorException(
            $"In {backup.Title}, the fleet serves {Words.List(backup.Names)}. "
                + $"Leave out --domain, and run 'nexaloak dns use {requested}' after the restore."
        );

    /// <summary>Refuses a restore after which the engine could not start. Its release brings the two standard files.</summary>
    /// <exception cref="OperatorException">A geo file is not in the directory.</exception>
    public static void RequireGeoFiles(FleetData backup, string directory)
    {
        IEnumerable<string> names = backup.Vpn.Inputs.Files.Select(file => file.Name);
        if (names.Where(name => !GeoNames.IsStandard(name) && !File.Exists(Path.Combine(directory, name))).ToArray() is [_, ..] missing)
        {
            throw new OperatorException(
                $"The VPN config needs {Words.List(missing)}, which the backup does not hold. Put the same or newer files in {directory}."
            );
        }
    }

    /// <summary>Whether the backup has yet to be installed. Otherwise this run continues an earlier one.</summary>
    /// <param name="backup">The backup.</param>
    /// <param name="servers">The servers that the operator has named.</param>
    /// <param name="fleet">What is known of the fleet.</param>
    /// <param name="lastRestored">The ID of the last backup that <c>up</c> has begun to install from this directory.</param>
    /// <param name="isUnfinished">Whether that restore was interrupted. The newest backup may then be of the restored voter itself.</param>
    /// <exception cref="OperatorException">A restore would do harm.</exception>
    public static bool IsDue(
        OpenedBackup backup,
        IReadOnlyList<ServerFacts> servers,
        KnownFleet fleet,
        string? lastRestored,
        bool isUnfinished = false
    )
    {
        if (fleet.Identity?.Cluster != backup.Content.Cluster)
        {
            throw new OperatorException(
                $"{fleet.Directory} belongs to the fleet {fleet.Identity?.Cluster}, but the backup to {backup.Content.Cluster}. "
                    + "Name another backup, or a new directory with --out."
            );
        }

        ServerFacts? occupied = servers.FirstOrDefault(server => server.Node is not null);
        if (occupied is not null && (lastRestored == backup.Id || (isUnfinished && backup.Content.Node == fleet.Status?.Node)))
        {
            return false;
        }

        if (fleet.Status is { } status)
        {
            string remedy =
                status.Problems?.Any(finding => finding.Headline == SecretFindings.Unreadable.Text) == true
                    ? "If its key is lost, save the users with 'nexaloak users export users.json', run "
                        + $"'{PackageLayout.ResetCommand}' on each voter, restore again, and import that file. {PackageLayout.ResetNote}"
                : status.Picture?.Fresh == true ? "To add servers to it, leave out --restore."
                : "Run 'nexaloak node recover' there instead, which keeps its newer state.";
            throw new OperatorException(
                $"The voter {status.Node} is still running, so a restore would create a second fleet. {remedy} "
                    + "To abandon the old voters, name only empty servers, and a new directory with --out."
            );
        }

        return occupied is null
            ? true
            : throw new OperatorException(
                $"{occupied.Host} has the node {occupied.Node!.Name}, and a restore needs empty servers. Leave it out: "
                    + "an exit node finds the restored fleet by itself. If it is a voter, start it instead. If its data is damaged, "
                    + $"fetch any newer backup from {PackageLayout.DataDirectory}/backups, run '{PackageLayout.ResetCommand}' there, "
                    + $"and restore again. {PackageLayout.ResetNote}"
            );
    }
}
