using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Xray.Server;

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

        foreach (Inbound inbound in root.Inbounds.Where(inbound => inbound.CanFallBack))
        {
            inbound.Json.Part("settings").Items("fallbacks").Add((JsonNode)new JsonObject { ["path"] = $"/{path}", ["dest"] = socket });
        }
    }
}
