using System.Text.Json.Nodes;

namespace NexaLoak.Orchestrator.Features.Vpn.Merging;

/// <summary>
/// Has the service hand on what asks for one path to the node: there observers load the page by which they try the server. To everybody else the port looks as before.
/// </summary>
internal static class PageFallback
{
    /// <summary>Adds it to all inbounds that can have one.</summary>
    /// <param name="root">The configuration.</param>
    /// <param name="path">The page's path; empty while there is none.</param>
    /// <param name="socket">The Unix socket on which the node serves it.</param>
    public static void Add(JsonObject root, string path, string socket)
    {
        if (path.Length == 0)
        {
            return;
        }

        foreach (JsonObject inbound in root.Items("inbounds").OfType<JsonObject>().Where(CanHave))
        {
            inbound.Part("settings").Items("fallbacks").Add((JsonNode)new JsonObject { ["path"] = $"/{path}", ["dest"] = socket });
        }
    }

    /// <summary>Whether an inbound may hand on what is not for it: VLESS and Trojan over plain TCP do, with TLS or without.</summary>
    public static bool CanHave(JsonObject inbound)
    {
        JsonObject? stream = inbound["streamSettings"] as JsonObject;
        JsonObject? header = (stream?["tcpSettings"] as JsonObject)?["header"] as JsonObject;

        // Xray refuses fallbacks together with VLESS encryption, and no web request gets past an HTTP header.
        return Word(inbound["settings"] as JsonObject, "decryption") is "" or "none" && Word(header, "type") is "" or "none"
            && Word(inbound, "protocol") is "vless" or "trojan" && Word(stream, "network") is "" or "tcp" or "raw"
            && Word(stream, "security") is "" or "none" or "tls";
    }

    /// <summary>Whether an inbound begins with TLS.</summary>
    public static bool IsTls(JsonObject inbound) => Word(inbound["streamSettings"] as JsonObject, "security") == "tls";

    private static string Word(JsonObject? part, string key) => part?.Text(key)?.ToLowerInvariant() ?? "";
}
