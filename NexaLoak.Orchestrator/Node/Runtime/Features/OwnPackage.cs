using NexaLoak.Orchestrator.Processes;

namespace NexaLoak.Orchestrator.Features;

/// <summary>Finds the package that this server itself was installed from, for new servers.</summary>
/// <param name="shelf">The package that the fleet was upgraded with.</param>
/// <param name="dataDirectory">The data folder.</param>
/// <param name="launcher">Starts what packs the installed files again, when the package itself is gone.</param>
internal sealed class OwnPackage(PackageShelf shelf, string dataDirectory, ChildLauncher launcher)
{
    private const string Packer = "/usr/lib/nexaloak/pack-installed";

    /// <summary>Whether the Debian package is installed on this machine.</summary>
    public static bool IsInstalled => File.Exists(Packer);

    /// <summary>Whether <see cref="FindAsync"/> finds one.</summary>
    public bool IsAvailable => IsInstalled || shelf.Installed is not null;

    /// <summary>Path of the package; <c>null</c> on a server that was not installed from one: then the operator's own script has to bring the program.</summary>
    /// <exception cref="OperatorException">The installed files can't be packed.</exception>
    public async Task<string?> FindAsync(CancellationToken cancellationToken)
    {
        string? stored = shelf.Installed;
        if (stored is not null || !IsInstalled)
        {
            return stored;
        }

        string packed = Path.Combine(dataDirectory, "set-up", "nexaloak.deb");
        Directory.CreateDirectory(Path.GetDirectoryName(packed)!);
        await PackAsync(packed, launcher, cancellationToken).ConfigureAwait(false);
        return packed;
    }

    /// <summary>Writes the package that is installed on this machine to a file.</summary>
    /// <exception cref="OperatorException">The installed files can't be packed.</exception>
    public static async Task PackAsync(string file, ChildLauncher launcher, CancellationToken cancellationToken)
    {
        ProgramOutcome outcome = await ProgramOutcome.OfAsync(launcher, [Packer, file], cancellationToken).ConfigureAwait(false);
        if (!outcome.IsSuccess)
        {
            throw new OperatorException($"The package for new servers can't be created: {outcome.LastLine} Check the free disk space.");
        }
    }
}
