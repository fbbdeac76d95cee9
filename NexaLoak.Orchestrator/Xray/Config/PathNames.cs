using System.Text.Json.Nodes;

namespace NexaLoak.Orchestrator.Xray.Config;

/// <summary>Makes REALITY accept the SNI of each path, so that the operator writes it only once.</summary>
internal static class PathNames
{
    /// <summary>Changes a config in place.</summary>
    public static void AddToReality(JsonObject root)
    {
        foreach (Inbound inbound in root.Inbounds)
        {
            string[] names =
            [
                .. ClientPath.Of(inbound).Where(path => path.Security is null).Select(path => path.ServerName).OfType<string>(),
            ];
            if (names.Length == 0)
            {
                continue;
            }

            IEnumerable<Inbound> fronts = inbound.Security == "none" ? inbound.Outermost : [inbound];
            foreach (JsonObject reality in fronts.Select(front => front.Reality).OfType<JsonObject>())
            {
                reality["serverNames"] = (reality.List("serverNames") ?? []).Union(names).ToJson();
            }
        }
    }
}
