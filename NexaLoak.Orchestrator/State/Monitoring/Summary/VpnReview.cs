using NexaLoak.Orchestrator.Fleet.Vpn;

namespace NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

/// <summary>Words how VPN services fare, and by which document they run.</summary>
internal static class VpnReview
{
    /// <summary>By what a server's service runs when that is not the newest document; else empty.</summary>
    public static string Lag(FleetData fleet, string node) => fleet.DocumentUses.GetValueOrDefault(node) switch
    {
        null => "",
        var use when use.Version == fleet.Vpn.Version || fleet.VpnRollout.RunsCandidate(node) => "",
        { Version: 0 } => $"runs without version {fleet.Vpn.Version} of the VPN document",
        var use => $"runs by version {use.Version} of the VPN document, not by version {fleet.Vpn.Version}",
    };

    /// <summary>What serves on the asked node, and by what.</summary>
    public static string Describe(VpnReport service)
    {
        string engine = service.Engine.Length == 0 ? "the service" : service.Engine;
        string configuration = service.DocumentVersion == 0 ? "its last configuration" : $"version {service.DocumentVersion} of the fleet's document";
        return service.State switch
        {
            VpnServiceState.Elsewhere => "not run by nexaloak",
            VpnServiceState.Unconfigured => "has no configuration yet",
            VpnServiceState.Running => $"{engine} runs by {configuration}",
            _ => $"{engine} does not run; it has {configuration}",
        };
    }
}
