using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Xray.Server;

/// <summary>For Xray, whose <c>freedom</c> judges the very address that it is about to connect to.</summary>
internal sealed class FinalRulesGuard : IExitGuard
{
    private const string FinalRules = "finalRules";

    /// <inheritdoc/>
    public void Guard(JsonObject exit, string open, int number, GuardedConfiguration configuration)
    {
        var copy = (JsonObject)exit.DeepClone();
        copy["tag"] = open;
        copy.Part("settings")[FinalRules] = new JsonArray(new JsonObject { ["action"] = "allow" });
        configuration.Outbounds.Add(copy);
        exit.Part("settings").Items(FinalRules).Insert(0, new JsonObject { ["action"] = "block", ["ip"] = configuration.Inside() });
        if (configuration.OpenAddresses.Count > 0)
        {
            exit.Part("settings").Items(FinalRules).Insert(0, new JsonObject
            {
                ["action"] = "allow",
                ["network"] = "tcp",
                ["ip"] = configuration.OpenAddresses.ToJson(),
                ["port"] = string.Join(',', configuration.OpenPorts),
            });
        }
    }

    /// <inheritdoc/>
    /// <remarks>Xray blocks private addresses when no rule matches.</remarks>
    public void AllowRedirect(JsonObject exit) =>
        exit.Part("settings").Items(FinalRules).Add((JsonNode)new JsonObject { ["action"] = "allow" });
}
