using NexaLoak.Orchestrator.Processes;

namespace NexaLoak.Orchestrator.Features.Provisioning;

/// <summary>Finds the package that this server itself was installed from, for new servers.</summary>
/// <param name="shelf">The package that the fleet was upgraded with.</param>
/// <param name="dataDirectory">The data folder.</param>
/// <param name="launcher">Starts what packs the installed files again, when the package itself is gone.</param>
internal sealed class OwnPackage(PackageShelf shelf, string dataDirectory, ChildLauncher launcher)
{
    private const string Packer = "/usr/lib/nexaloak/pack-installed";

    /// <summary>Path of the package; <c>null</c> on a server that was not installed from one: then the operator's own script has to bring the program.</summary>
    /// <exception cref="OperatorException">The installed files can't be packed.</exception>
    public async Task<string?> FindAsync(CancellationToken cancellationToken)
    {
        if (shelf.Newest is { } package || !File.Exists(Packer))
        {
            return shelf.Newest;
        }

        string packed = Path.Combine(dataDirectory, "set-up", "nexaloak.deb");
        Directory.CreateDirectory(Path.GetDirectoryName(packed)!);
        ProgramOutcome outcome = await ProgramOutcome.OfAsync(launcher, [Packer, packed], cancellationToken).ConfigureAwait(false);
        return outcome.IsSuccess ? packed : throw new OperatorException($"The package for new servers can't be made: {outcome.LastLine}");
    }
}
