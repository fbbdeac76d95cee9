using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Xray.Server;

/// <summary>
/// Makes a fallback pass the client's address to the inbound behind it, by the PROXY protocol. That inbound would otherwise log the
/// engine's own address for every user, or none at all.
/// </summary>
internal static class FallbackAddresses
{
    /// <summary>Changes a config in place, for the inbounds with these tags.</summary>
    public static void Pass(JsonObject root, IReadOnlyCollection<string> tags, EngineKind engine)
    {
        foreach (Inbound inbound in root.Inbounds.Where(inbound => tags.Contains(inbound.Tag) && CanAdd(inbound, engine)))
        {
            // V2Ray overwrites the socket option with the transport's.
            inbound.EditStream(engine is EngineKind.Xray ? "sockopt" : $"{inbound.Transport.Name}Settings")[Inbound.AcceptProxyProtocol] =
                true;
            foreach (Front front in inbound.Fronts)
            {
                front.Settings["xver"] = 1;
            }
        }
    }

    /// <summary>Whether an inbound behind a fallback learns the client's address, by the operator's settings or by ours.</summary>
    public static bool ArePassed(Inbound inbound, EngineKind engine) => inbound.AcceptsProxyProtocol == true || CanAdd(inbound, engine);

    // The inbound then refuses connections without the header, so it must not be public, and the operator's own choice stands.
    private static bool CanAdd(Inbound inbound, EngineKind engine) =>
        inbound.Fronts.Any()
        && inbound.Listener.IsLocal
        && !inbound.HasProxy
        && inbound.AcceptsProxyProtocol is null
        && inbound.Fronts.All(front => front.Settings["xver"] is null)
        && (engine is EngineKind.Xray || inbound.Transport.Name is "tcp" or "ws");
}
