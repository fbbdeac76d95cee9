using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Features.Vpn.Engines;
using NexaLoak.Orchestrator.Features.Vpn.Merging;

namespace NexaLoak.Orchestrator.Features.Users;

/// <summary>
/// Makes a fallback pass the client's address to the inbound behind it, by the PROXY protocol. That inbound would otherwise log the
/// engine's own address for every user, or none at all.
/// </summary>
internal static class FallbackAddresses
{
    /// <summary>Changes a config in place, for the inbounds with these tags.</summary>
    public static void Pass(JsonObject root, IReadOnlyCollection<string> tags, EngineKind engine)
    {
        foreach (InboundPath path in InboundPath.In(root).Where(path => tags.Contains(path.Inbound.Text("tag")) && CanAdd(path, engine)))
        {
            // V2Ray overwrites the socket option with the transport's.
            path.Inbound.Part("streamSettings").Part(engine is EngineKind.Xray ? "sockopt" : $"{path.Network}Settings")[
                InboundPath.AcceptProxyProtocol
            ] = true;
            foreach ((_, JsonObject fallback) in path.Fallbacks)
            {
                fallback["xver"] = 1;
            }
        }
    }

    /// <summary>Whether an inbound behind a fallback learns the client's address, by the operator's settings or by ours.</summary>
    public static bool ArePassed(InboundPath path, EngineKind engine) =>
        InboundPath.AcceptsProxyProtocol(path.Inbound) == true || CanAdd(path, engine);

    // The inbound then refuses connections without the header, so it must not be public, and the operator's own choice stands.
    private static bool CanAdd(InboundPath path, EngineKind engine) =>
        path.Fallbacks.Count > 0
        && InboundPath.IsLocal(path.Inbound)
        && !InboundPath.HasPublicAddress(path.Inbound)
        && InboundPath.AcceptsProxyProtocol(path.Inbound) is null
        && path.Fallbacks.All(one => one.Fallback["xver"] is null)
        && (engine is EngineKind.Xray || path.Network is "tcp" or "ws");
}
