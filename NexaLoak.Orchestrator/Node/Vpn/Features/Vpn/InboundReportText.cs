using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Vpn.Impact;
using NexaLoak.Orchestrator.Fleet.Vpn;

namespace NexaLoak.Orchestrator.Features.Vpn;

/// <summary>Renders what works with each inbound, and the warnings, as lines of text.</summary>
internal static class InboundReportText
{
    /// <summary>Each line begins with a line break, so that it can follow the outcome.</summary>
    public static string Describe(VpnTemplateUpdateResponse update) =>
        string.Concat(
            (update.Inbounds ?? [])
                .SelectMany(Describe)
                .Concat(update.Notes ?? [])
                .Concat((update.EngineWarnings ?? []).Select(warning => $"Engine warning: {warning}"))
                .Concat(update.Warning is null ? [] : [$"Warning: {update.Warning}"])
                .Concat(update.SharedRules is null ? [] : [update.SharedRules])
                .Select(line => $"\n{line}")
        )
        + ImpactText.Describe(update.Impact)
        + UnreachedServers.Warning(update.UnreachedServers);

    private static IEnumerable<string> Describe(VpnInbound inbound)
    {
        if (!inbound.HasUsers)
        {
            return [$"Inbound {inbound.Name}: not for the fleet's users, because {inbound.Link.Detail}."];
        }

        string[] profiles = [Line("Xray", inbound.Xray), Line("sing-box", inbound.SingBox), Line("Clash", inbound.Clash)];
        return
        [
            $"Inbound {inbound.Name}:",
            Line("link", inbound.Link),
            .. (inbound.FurtherLinks ?? []).Select((link, index) => Line($"path {index + 2}", link)),
            .. (inbound.UnusedSettings ?? []).Select(setting => $"  not used      {setting}"),
            Line("subscription", inbound.Subscription),
            .. inbound.Link.Works ? profiles : [],
            Line("quota", inbound.Quota),
            Line("devices", inbound.Devices),
            Line("disconnect", inbound.Disconnect),
        ];
    }

    private static string Line(string name, VpnFeature feature) =>
        $"  {name, -14}{(feature.Works ? "yes" : "no")}{(feature.Detail is null ? "" : $": {feature.Detail}")}";
}
