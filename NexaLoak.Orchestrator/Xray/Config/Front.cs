using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Xray.Server;

namespace NexaLoak.Orchestrator.Xray.Config;

/// <summary>One way in which an inbound passes connections on.</summary>
/// <param name="Outer">That inbound.</param>
/// <param name="Settings">One of its fallbacks, or its REALITY settings.</param>
internal sealed record Front(Inbound Outer, JsonObject Settings)
{
    public bool IsReality => Settings == Outer.Reality;

    public Destination Destination => new(IsReality ? Outer.Target ?? "" : $"{Settings[PassesNode ? GateFallback.Otherwise : "dest"]}");

    /// <summary>The version of the PROXY protocol that it sends; 0 for none.</summary>
    public int ProxyVersion =>
        int.TryParse($"{Settings[PassesNode ? GateFallback.OtherwiseVersion : "xver"]}", out int version) ? version : 0;

    // In an engine's config the default fallback may lead through the node, which passes connections on to the operator's destination.
    private bool PassesNode => Settings.ContainsKey(GateFallback.Otherwise);
}
