using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Features.Vpn.Merging;

namespace NexaLoak.Orchestrator.Features.Users;

/// <summary>Finds the inbound at which users knock. One that listens on this machine only is reached through another one, which hands on what is not for itself.</summary>
internal static class Door
{
    private static readonly string[] ThisMachine = ["/", "@", "127.", "::1", "localhost"];

    /// <summary>The door of an inbound: itself as a rule. <c>null</c> when nobody gets there from outside.</summary>
    /// <param name="inbounds">All inbounds of the server.</param>
    /// <param name="inbound">The inbound.</param>
    /// <param name="address">The server's address.</param>
    public static JsonObject? Of(IReadOnlyList<JsonObject> inbounds, JsonObject inbound, string address) =>
        HandingOn(inbounds, inbound) ?? (inbound.Text("listen") is { } listen && listen != address && ThisMachine.Any(listen.StartsWith) ? null : inbound);

    private static JsonObject? HandingOn(IReadOnlyList<JsonObject> inbounds, JsonObject inbound)
    {
        string port = inbound["port"]?.ToString() ?? "";
        string[] places = [inbound.Text("listen") ?? "", port, $"127.0.0.1:{port}", $"localhost:{port}", $"[::1]:{port}"];
        return inbounds.FirstOrDefault(other => other != inbound
            && (((other["settings"] as JsonObject)?["fallbacks"] as JsonArray)?.OfType<JsonObject>() ?? []).Any(fallback => fallback["dest"]?.ToString() is { Length: > 0 } place && places.Contains(place)));
    }
}
