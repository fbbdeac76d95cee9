using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

namespace NexaLoak.Orchestrator.Fleet.Vpn;

/// <summary>Tells an operator about the geo files of the VPN config, which are too large for a backup.</summary>
internal static class GeoAdvice
{
    /// <summary>How to give the files to a restored fleet.</summary>
    public const string Supply =
        "run 'nexaloak vpn show --template > service.json' and 'nexaloak vpn set service.json' in a directory with these files.";

    /// <summary>What a backup of a state lacks; <c>null</c> for nothing.</summary>
    public static string? MissingFromBackup(FleetData fleet) =>
        fleet.Vpn.Inputs.Files.Select(file => file.Name).ToArray() is [_, ..] names
            ? $"The VPN config needs geo files that the backup does not hold: {Words.List(names)}."
            : null;
}
