using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Xray.Links;

/// <summary>Follows the engines' choice of a fallback, to find out whether a client arrives at the inbound behind it.</summary>
internal static class Fallbacks
{
    // The engines look for the end of the path in the first 64 bytes of "GET /path ".
    private const int MaxPathLength = 59;

    /// <summary>Adapts an entry so that the outer inbound selects a fallback.</summary>
    /// <param name="server">The inner inbound's transport, with the outer inbound's security.</param>
    /// <param name="outer">The inbound with the fallback.</param>
    /// <param name="fallback">The fallback.</param>
    /// <exception cref="NotSupportedException">No client gets there.</exception>
    public static ClientServer Select(ClientServer server, Inbound outer, JsonObject fallback)
    {
        IReadOnlyList<string> offered = outer.SecuritySettings.List("alpn") ?? [];
        bool isTls = outer.IsTls;
        if (server.IsDatagram)
        {
            throw new NotSupportedException("a fallback cannot carry a UDP transport. Give the inbound a public port");
        }

        // Without the key, the port offers HTTP/2 or not depending on whether it serves subscriptions.
        if (isTls && server.Network is "grpc" or "http" or "xhttp" && offered.Count == 0)
        {
            throw new NotSupportedException(
                "the outer inbound must list its protocols. Set its tlsSettings.alpn to [\"h2\", \"http/1.1\"]"
            );
        }

        if (Field(fallback, "name") is { Length: > 0 } name && outer.Security != "none")
        {
            server = server with
            {
                ServerName = isTls
                    ? name
                    : outer.SecuritySettings.List("serverNames")?.FirstOrDefault(one => one.Contains(name, StringComparison.Ordinal))
                        ?? server.ServerName,
            };
        }

        // REALITY negotiates no protocol. A client with a browser's fingerprint offers both, so the server's order decides.
        string alpn =
            !isTls ? ""
            : server.Network is "ws" or "httpupgrade" ? "http/1.1"
            : offered.FirstOrDefault(one => one is "h2" or "http/1.1") ?? "http/1.1";
        if (isTls && server.Network is "grpc" or "http" && alpn != "h2")
        {
            throw new NotSupportedException("it needs HTTP/2. Put \"h2\" first in the outer inbound's tlsSettings.alpn");
        }

        string path = server.Network is "ws" or "httpupgrade" || server.HeaderType == "http" ? $"/{server.BarePath.TrimStart('/')}" : "";
        JsonObject? chosen = outer
            .Fallbacks.Where(one => server.ServerName.Contains(Field(one, "name"), StringComparison.OrdinalIgnoreCase))
            .Where(one => Field(one, "alpn") is var wanted && (wanted.Length == 0 || wanted == alpn))
            .Where(one => Field(one, "path") is var wanted && (wanted.Length == 0 || (wanted == path && path.Length <= MaxPathLength)))
            .OrderBy(one => (Field(one, "name").Length, Field(one, "alpn").Length, Field(one, "path").Length))
            .LastOrDefault();
        return chosen == fallback
            ? server with
            {
                Alpn = isTls && server.Network == "xhttp" ? [alpn] : server.Alpn,
            }
            : throw new NotSupportedException(
                "its clients do not match the name, alpn and path of the fallback that leads to it. A path matches only WebSocket, "
                    + "HTTPUpgrade and the TCP HTTP header, and REALITY has no alpn"
            );
    }

    private static string Field(JsonObject fallback, string key) => fallback.Text(key) ?? "";
}
