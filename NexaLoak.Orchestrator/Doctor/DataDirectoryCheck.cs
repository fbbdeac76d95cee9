using NexaLoak.Orchestrator.Configuration;

namespace NexaLoak.Orchestrator.Doctor;

/// <summary>Checks that the node writes its requests where the package's root-side units look for them.</summary>
internal sealed class DataDirectoryCheck : IDoctorCheck
{
    /// <inheritdoc/>
    public string Name => "data";

    /// <inheritdoc/>
    public Task<Finding> LookAsync(Patient patient, CancellationToken cancellationToken)
    {
        const string Watched = PackageLayout.DataDirectory;
        string data = Path.TrimEndingDirectorySeparator(patient.Configuration.DataDirectory);
        string copy = Directory.Exists(data) ? $" && cp -a {data}/. {Watched}" : "";
        return Task.FromResult(Resolve(data) == Resolve(Watched)
            ? Finding.Ok($"The root-side units watch {Watched}.")
            : Finding.Wrong($"dataDirectory is {data}, but the root-side units watch {Watched}: upgrades, the mesh, relays and additional "
                + $"addresses do not work. Run 'systemctl stop nexaloak{copy}', set dataDirectory to {Watched} "
                + $"in {patient.Configuration.File}, then run 'systemctl start nexaloak'."));
    }

    private static string Resolve(string directory) => Path.TrimEndingDirectorySeparator(
        Directory.Exists(directory) && Directory.ResolveLinkTarget(directory, returnFinalTarget: true) is { } to ? to.FullName : directory);
}
