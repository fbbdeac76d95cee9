using NexaLoak.Orchestrator.Remote;

namespace NexaLoak.Orchestrator.Up.Preflight;

/// <summary>Finds a fleet's files on this machine. They are named after its first domain, but the cluster ID identifies it.</summary>
internal static class FleetLocator
{
    /// <summary>The directory that <c>--out</c> names, or else that of the domain, or else that of a cluster.</summary>
    /// <param name="request">The operator's request.</param>
    /// <param name="clusters">The IDs that servers or DNS records have shown.</param>
    /// <param name="profiles">This machine's profiles; <c>null</c> for the saved ones.</param>
    /// <exception cref="OperatorException">A profile or a directory is invalid.</exception>
    public static (FleetDirectory Directory, FleetProfile? Profile) Find(
        UpRequest request,
        IEnumerable<string?> clusters,
        IEnumerable<FleetProfile?>? profiles = null
    )
    {
        FleetProfile? named = FleetProfile.Load(request.Domain);
        var directory = new FleetDirectory(
            request.Directory ?? named?.FleetDirectory ?? Path.Combine(FleetProfile.ConfigDirectory, "fleets", request.Domain)
        );
        if (named is not null)
        {
            return (directory, named);
        }

        bool isUnknown = request.Directory is null && directory.Read() is null;
        string[] shown = isUnknown ? [.. clusters.OfType<string>()] : [];
        foreach (FleetProfile? profile in profiles ?? FleetProfile.ListNames().Select(FleetProfile.Load))
        {
            if (profile?.FleetDirectory is { } location)
            {
                var other = new FleetDirectory(location);
                bool isSame =
                    shown.Length > 0 ? shown.Contains(other.Read()?.Cluster) : isUnknown && profile.CurrentDomain == request.Domain;
                if (other.Location == directory.Location || isSame)
                {
                    return (other, profile);
                }
            }
        }

        return (directory, null);
    }
}
