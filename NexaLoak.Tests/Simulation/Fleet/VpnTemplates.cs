using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Xray.Presets;

namespace NexaLoak.Tests.Simulation.Fleet;

/// <summary>The VPN configs that the operator writes.</summary>
internal static class VpnTemplates
{
    private const string BrokenTag = "broken";

    public static string First { get; } =
        PresetTemplates.Reality([], new RealityOptions("${site}", ["${domain}"], ["0123"], "/first", null), EngineModel.Settings.Port);

    /// <summary>Whether the engine stops with this config. Only a server's checks can find that out.</summary>
    public static bool IsBroken(string? template) => template?.Contains(BrokenTag, StringComparison.Ordinal) is true;

    /// <summary>A new version with the same links.</summary>
    public static string Revise(string template, bool isBroken, int serial)
    {
        JsonNode root = JsonNode.Parse(template)!;
        root["outbounds"]![0]!["tag"] = $"{(isBroken ? BrokenTag : "direct")}-{serial}";
        return root.ToJsonString();
    }

    /// <summary>Changes one thing that links or URLs depend on.</summary>
    public static string Edit(string template, OperatorInput input)
    {
        JsonNode root = JsonNode.Parse(template.Length > 0 ? template : First)!;
        root = root["inbounds"]![0]!["streamSettings"]!["realitySettings"] is null ? JsonNode.Parse(First)! : root;
        JsonArray inbounds = root["inbounds"]!.AsArray();
        JsonNode reality = inbounds[0]!["streamSettings"]!["realitySettings"]!;
        JsonNode[] clients = [.. inbounds.Select(inbound => inbound!["settings"]!["clients"]![0]!)];
        switch (input.Choose("reset", "group", "group", "one group", "short ID", "name", "path", "flow", "one inbound", "site port"))
        {
            case "reset":
                return First;
            case "group":
                string seat = $"${{user:{input.Type(UserModel.Group)}}}";
                Array.ForEach(clients, client => client[client["auth"] is null ? "id" : "auth"] = seat);
                break;
            case "one group":
                clients[0]["id"] = $"${{user:{input.Type(UserModel.Group)}}}";
                break;
            case "short ID":
                reality["shortIds"] = JsonNode.Parse(input.Choose("""["0123"]""", """["4567"]""", """["4567","0123"]"""));
                break;
            case "name":
                reality["serverNames"] = new JsonArray(input.Type(World.FirstDomain));
                break;
            case "path":
                inbounds.ElementAtOrDefault(1)?["streamSettings"]!["xhttpSettings"]?["path"] = input.Type("/second");
                break;
            case "flow":
                clients[0].AsObject().Remove("flow");
                break;
            case "one inbound":
                inbounds[0]!["settings"]!.AsObject().Remove("fallbacks");
                inbounds.RemoveRange(1, inbounds.Count - 1);
                reality["target"] = reality["target"]!.ToString() is ['@', ..] ? "${site}" : reality["target"]!.ToString();
                break;
            default:
                root["nexaloak"] = new JsonObject { ["site"] = new JsonObject { ["port"] = input.Choose(2053, 2035) } };
                break;
        }

        return root.ToJsonString();
    }
}
