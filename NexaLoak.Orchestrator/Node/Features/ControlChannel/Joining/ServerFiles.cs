using System.Security.Cryptography;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Processes;

namespace NexaLoak.Orchestrator.Features.ControlChannel.Joining;

/// <summary>The files of a new server.</summary>
/// <param name="folder">Where the configuration lies.</param>
/// <param name="launcher">Starts the system's own programs.</param>
/// <param name="unit">The unit that will run the server; <c>null</c> when the operator starts it.</param>
internal sealed class ServerFiles(string folder, ChildLauncher launcher, NodeUnit? unit = null)
{
    // With any of these in its data directory, a new server would resume the role, the log or the voters of its predecessor.
    private static readonly string[] MembershipData = ["raft", "standing", "voters.json"];

    /// <summary>Checks that nothing is left of an earlier membership, and stops a node that has outlived its files.</summary>
    /// <param name="dataDirectory">The data directory: absolute, or relative to the configuration.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <exception cref="OperatorException">The server belongs to a fleet, or has the data of one.</exception>
    public async Task RequireUnusedAsync(string dataDirectory, CancellationToken cancellationToken)
    {
        string data = Path.GetFullPath(dataDirectory, folder);
        string[] traces = [Path.Combine(folder, FleetFolder.ConfigurationFile), .. MembershipData.Select(name => Path.Combine(data, name))];
        if (Array.Find(traces, Path.Exists) is { } trace)
        {
            string reset = unit is not null && folder == PackageLayout.ConfigurationDirectory && data == PackageLayout.DataDirectory
                ? $"run '{PackageLayout.ResetCommand}' here. {PackageLayout.ResetNote}"
                : $"stop the node here and move its files out of {folder} and {data}. Keep them: they include its keys and backups.";
            throw new OperatorException(
                $"{trace} already exists: this server is or was a member of a fleet. "
                    + $"To start over, run 'nexaloak servers remove NAME --delay 0' on a voter if the fleet still lists it, then {reset}");
        }

        if (unit is not null)
        {
            await unit.StopAsync(cancellationToken);
        }
    }

    /// <summary>
    /// The key by which the fleet will know the server: of an attempt before whose answer got lost, or a new one.
    /// </summary>
    /// <exception cref="OperatorException">The folder can't be used.</exception>
    public string PrepareKey()
    {
        string file = Path.Combine(folder, "node.key");
        try
        {
            PrivateFile.CreateFolder(folder);

            // The service user could point a link at a key that only root may read.
            if (new FileInfo(file) is not { Exists: true, LinkTarget: null })
            {
                using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
                PrivateFile.Replace(file, key.ExportPkcs8PrivateKeyPem() + "\n");
            }

            return File.ReadAllText(file);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new OperatorException(
                $"{folder} can't be written: {error.Message} Run the command as root, or choose another directory with --out.", error);
        }
    }

    /// <summary>Writes all files. They belong to the unit's user or, without a unit, to the directory's owner.</summary>
    public async Task WriteAsync(JoinedServer server, CancellationToken cancellationToken)
    {
        List<string> written = [];
        foreach ((string name, string content) in JoinedFolder.Files(server))
        {
            written.Add(Path.Combine(folder, name));
            PrivateFile.Replace(written[^1], content);
        }

        await SetOwnerAsync(unit is null ? written : [folder], cancellationToken);
    }

    /// <summary>Gives files and whole directories to the user that runs the node. Links are not followed.</summary>
    /// <exception cref="OperatorException">The caller may not do that.</exception>
    public async Task SetOwnerAsync(IReadOnlyList<string> paths, CancellationToken cancellationToken)
    {
        string owner = unit is null ? $"--reference={folder}" : $"{unit.User}:{unit.Group}";

        // The directory itself may be the operator's link to another disk: "/." names its target.
        IEnumerable<string> targets = paths.Select(path => unit is null ? path : $"{path}/.");
        ProgramOutcome chown = await ProgramOutcome.OfAsync(launcher, ["chown", "-hR", owner, "--", .. targets], cancellationToken);
        if (!chown.IsSuccess)
        {
            throw new OperatorException(
                $"Failed to make the node's user the owner of the files in {folder}: {chown.LastLine} Run the command as root.");
        }
    }
}
