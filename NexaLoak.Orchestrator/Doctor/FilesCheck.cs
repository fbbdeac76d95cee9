using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Hosting;
using NexaLoak.Orchestrator.Processes;

namespace NexaLoak.Orchestrator.Doctor;

/// <summary>Tests the node's files as the unit's user, since root can read what the service cannot.</summary>
internal sealed class FilesCheck(NodeUnit unit, ChildLauncher launcher) : IDoctorCheck
{
    private const int MaxListed = 5;

    /// <inheritdoc/>
    public string Name => "files";

    /// <inheritdoc/>
    public async Task<Finding> LookAsync(Patient patient, CancellationToken cancellationToken)
    {
        if (!Environment.IsPrivilegedProcess && Environment.UserName != unit.User)
        {
            return Finding.Hint($"Run the command as root to test the files as the user {unit.User}.");
        }

        NodeConfiguration node = patient.Configuration;
        string log = NodeServices.Storage(node).Directory;
        string?[] read =
        [
            node.File, node.Tls.Authority, node.Tls.Certificate, node.Tls.Key, node.Dns.TokenFile,
            node.ApiTls?.Certificate, node.ApiTls?.Key, node.Vpn.Program, .. List(node.DataDirectory, recursive: false),
        ];
        string[] unreadable = await FindDeniedAsync("-r", read, cancellationToken);

        // A promotion or a renewal replaces the node's certificate, and requests to root go into subdirectories of the data directory.
        string?[] written =
        [
            node.DataDirectory, node.RuntimeDirectory, Path.GetDirectoryName(node.Tls.Certificate), log, .. List(log, recursive: true),
            .. List(node.DataDirectory, recursive: false).Where(Directory.Exists),
        ];
        string[] unwritable = await FindDeniedAsync("-w", written, cancellationToken);
        string[] denied = [.. Describe("read", unreadable), .. Describe("write", unwritable)];
        return denied.Length == 0
            ? Finding.Ok($"The user {unit.User} can read the node's own configuration and keys, and write the data.")
            : Finding.Wrong($"The unit's user {unit.User} {string.Join(", and ", denied)}. Run '{PackageLayout.ChownCommand(unit.User)}'; "
                + "move files that are elsewhere into these directories first.");
    }

    private static string[] List(string directory, bool recursive) => Directory.Exists(directory)
        ? [.. Directory.GetFileSystemEntries(directory, "*", new EnumerationOptions { RecurseSubdirectories = recursive })
            .Where(path => Path.GetFileName(path) != "lost+found" && !path.EndsWith(".sock", StringComparison.Ordinal))]
        : [];

    private static string[] Describe(string verb, string[] paths) => paths.Length == 0
        ? []
        : [$"cannot {verb} {string.Join(", ", paths.Take(MaxListed))}{(paths.Length > MaxListed ? " and more" : "")}"];

    private async Task<string[]> FindDeniedAsync(string test, string?[] paths, CancellationToken cancellationToken)
    {
        string[] asUser = Environment.IsPrivilegedProcess && !unit.OverridesPermissions
            ? ["setpriv", $"--reuid={unit.User}", $"--regid={unit.Group}", "--init-groups", "--inh-caps=-all", "--bounding-set=-all"]
            : [];
        string script = $"""for path; do test {test} "$path" || printf '%s\n' "$path"; done""";
        ProgramOutcome outcome = await ProgramOutcome.OfAsync(
            launcher, [.. asUser, "sh", "-c", script, "sh", .. paths.OfType<string>().Distinct()], cancellationToken);

        // Some files exist only after the first start, and a running node deletes others.
        return outcome.IsSuccess
            ? [.. outcome.Lines.Where(Path.Exists)]
            : throw new OperatorException($"The files can't be tested as {unit.User}: {outcome.LastLine} See 'systemctl cat nexaloak'.");
    }
}
