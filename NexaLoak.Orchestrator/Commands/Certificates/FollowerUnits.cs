using System.Security.Cryptography;
using System.Text;
using NexaLoak.Orchestrator.Doctor;

namespace NexaLoak.Orchestrator.Commands.Certificates;

/// <summary>
/// The systemd units that import a certificate after each renewal. The node cannot read root's files, and must not choose which of them
/// root reads for it, so the paths are in units that only root can change.
/// </summary>
/// <param name="pair">The files.</param>
/// <param name="program">The path of this program.</param>
/// <param name="configuration">The path of the node's configuration.</param>
internal sealed class FollowerUnits(CertificatePair pair, string program, string configuration)
{
    private const string UnitDirectory = "/etc/systemd/system";
    private const int NameDigits = 8;

    /// <summary>The units' name, without the suffix.</summary>
    public string Name { get; } =
        $"nexaloak-certificate-{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(pair.ChainFile)))[..NameDigits]}";

    /// <summary>The text of each unit, by its file name.</summary>
    /// <exception cref="OperatorException">A unit cannot name one of the paths.</exception>
    public Dictionary<string, string> Write()
    {
        string[] files = [pair.ChainFile, pair.KeyFile];
        if (files.Concat([program, configuration]).Any(path => path.Any(sign => char.IsControl(sign) || sign is '"' or '\\' or '$')))
        {
            throw new OperatorException("A path has a quote, a backslash, a dollar or a control character. Rename that file.");
        }

        // certbot replaces symbolic links, which changes only their directory.
        IEnumerable<string> watched = files.Select(file =>
            new FileInfo(file) is { LinkTarget: not null } link ? link.DirectoryName! : file
        );
        string header = $"""
            [Unit]
            Description=Import the certificate "{Escape(pair.ChainFile)}" into NexaLoak
            ConditionPathExists={Escape(program)}
            """;
        return new()
        {
            [$"{Name}.service"] = $"""
                {header}
                After=nexaloak.service
                StartLimitIntervalSec=0

                [Service]
                Type=oneshot
                ExecStart="{Escape(program)}" dns certificate import "{Escape(files[0])}" "{Escape(files[1])}" --followed \
                    --config "{Escape(configuration)}"
                TimeoutStartSec=5min
                LimitCORE=0
                NoNewPrivileges=yes

                """,
            [$"{Name}.path"] = $"""
                {header}

                [Path]
                {string.Join('\n', watched.Distinct().Select(path => $"PathChanged={Escape(path)}"))}

                [Install]
                WantedBy=paths.target

                """,
            [$"{Name}.timer"] = $"""
                {header}

                # For a change while the node was down, or while only one of the files was written.
                [Timer]
                OnActiveSec=2min
                OnUnitInactiveSec=10min

                [Install]
                WantedBy=timers.target

                """,
        };
    }

    /// <exception cref="OperatorException">They cannot be installed.</exception>
    public void RequireInstallable()
    {
        _ = Write();
        if (!Environment.IsPrivilegedProcess || !Directory.Exists("/run/systemd/system"))
        {
            throw new OperatorException(
                "Following a file needs root and systemd. Without them, have the renewal run 'nexaloak dns certificate import --followed'."
            );
        }
    }

    /// <summary>Writes and starts them. They replace any earlier ones for the same chain.</summary>
    /// <exception cref="OperatorException">That failed.</exception>
    public async Task InstallAsync(CancellationToken cancellationToken)
    {
        try
        {
            foreach ((string name, string text) in Write())
            {
                string file = Path.Combine(UnitDirectory, name);
                await File.WriteAllTextAsync(file, text, cancellationToken);
                if (!OperatingSystem.IsWindows())
                {
                    File.SetUnixFileMode(
                        file,
                        UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead | UnixFileMode.OtherRead
                    );
                }
            }
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new OperatorException($"The units cannot be written: {error.Message} Then run the command again.", error);
        }

        // 'enable' also makes systemd read the files again.
        string[] triggers = [$"{Name}.path", $"{Name}.timer"];
        await CommandOutput.ReadAsync("systemctl", ["enable", .. triggers], cancellationToken);
        await CommandOutput.ReadAsync("systemctl", ["restart", .. triggers], cancellationToken);
    }

    private static string Escape(string path) => path.Replace("%", "%%", StringComparison.Ordinal);
}
