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
        { Version: 0 } => $"has not applied version {fleet.Vpn.Version} of the VPN config",
        var use => $"runs version {use.Version} of the VPN config instead of version {fleet.Vpn.Version}",
    };

    /// <summary>What the operator should know although the engine runs; empty for nothing.</summary>
    public static string Warning(VpnReport service, long nowUnixMs) =>
        service is { State: VpnServiceState.Running, LastCrash: var (at, reason) } && nowUnixMs - at < TimeSpan.MillisecondsPerDay
            ? $"The VPN engine last ended unexpectedly at {Words.Moment(at)}. {Words.Sentence(reason)} {service.IgnoredSetting}".TrimEnd()
            : service.IgnoredSetting;

    /// <summary>What serves on the asked node, and by what.</summary>
    public static string Describe(VpnReport service)
    {
        string engine = service.Engine.Length == 0 ? "the service" : service.Engine;
        string configuration = service.DocumentVersion == 0
            ? "its last configuration"
            : $"version {service.DocumentVersion} of the VPN config";
        return service.State switch
        {
            VpnServiceState.Elsewhere => "not run by nexaloak",
            VpnServiceState.Unconfigured => "has no configuration yet",
            VpnServiceState.Running => $"{engine} is running with {configuration}",
            _ => $"{engine} is not running; it has {configuration}",
        };
    }
}
