using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet;

namespace NexaLoak.Orchestrator.Features.Provisioning;

/// <summary>Changes one provider in the cloud config, which no caller can read back.</summary>
internal static class CloudAccounts
{
    /// <summary>Adds a provider, or changes its token and regions. Its size, image and place in the order stay.</summary>
    public static void Set(JsonObject config, CloudAccountRequest account)
    {
        JsonNode limits = config["limits"] ??= new JsonObject();
        limits["servers"] = account.MaxServers;
        limits["monthly"] =
            limits["monthly"] is JsonObject
                ? throw new OperatorException("The cloud config has a budget for each currency. Set the whole config instead.")
                : account.MaxMonthly;
        if (Find(config, account.Name) is not { } entry)
        {
            Entries(config).Add(entry = new JsonObject { ["name"] = account.Name });
        }
        else if (entry[account.Provider] is null)
        {
            throw new OperatorException($"{account.Name} is the name of an account at another provider. Choose another name.");
        }

        entry[account.Provider] = account.Token;
        entry["regions"] = new JsonArray([.. account.Regions.Select(region => (JsonNode)region)]);
    }

    /// <summary>Removes a provider. Without its token the fleet could not delete its servers.</summary>
    public static void Remove(JsonObject config, string name, FleetData fleet)
    {
        JsonNode entry = Find(config, name)
            ?? throw OperatorException.NotFound($"The cloud config has no provider {FleetRules.ToText(name)}.");
        if (fleet.Machines.Machines.Values.Any(machine => machine.IsStanding && machine.Cloud == name))
        {
            throw new OperatorException(Message.Of("cloud_in_use", $"The fleet still has servers at {name:cloud}. Remove them first."));
        }

        Entries(config).Remove(entry);
    }

    private static JsonArray Entries(JsonObject config) => (config["clouds"] ??= new JsonArray()).AsArray();

    private static JsonNode? Find(JsonObject config, string name) =>
        Entries(config).FirstOrDefault(entry => entry?["name"]?.ToString().Trim() == name);
}
