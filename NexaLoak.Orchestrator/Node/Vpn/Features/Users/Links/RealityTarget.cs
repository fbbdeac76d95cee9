using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Features.Vpn.Documents;
using NexaLoak.Orchestrator.Features.Vpn.Merging;

namespace NexaLoak.Orchestrator.Features.Users.Links;

/// <summary>Where an inbound's REALITY passes the clients that it does not admit. Pure functions.</summary>
internal static class RealityTarget
{
    /// <summary>Stands for the node's site.</summary>
    public const string OwnSite = "${" + Placeholders.Site + "}";

    /// <summary>Where an engine's config keeps the operator's target, if the site stands in front of that. Engines ignore it.</summary>
    public const string OperatorsKey = "nexaloakTarget";

    /// <summary>The target that the operator wrote; <c>null</c> without REALITY.</summary>
    public static string? Of(JsonObject inbound) =>
        SecurityReader.SecurityOf(inbound) == "reality" && SecurityReader.SettingsOf(inbound) is var reality
            ? (reality[OperatorsKey] ?? reality["target"] ?? reality["dest"])?.ToString()
            : null;

    /// <summary>The other inbound that is the target; <c>null</c> for none.</summary>
    public static JsonObject? InboundOf(JsonObject root, JsonObject inbound) =>
        Of(inbound) is { } target
            ? root.Items("inbounds").OfType<JsonObject>().FirstOrDefault(other => other != inbound && Fallbacks.LeadsTo(target, other))
            : null;

    /// <summary>Whether the target is neither the node's site nor another inbound.</summary>
    public static bool IsThirdParty(JsonObject root, JsonObject inbound) =>
        Of(inbound) is not (null or OwnSite) && InboundOf(root, inbound) is null;
}
