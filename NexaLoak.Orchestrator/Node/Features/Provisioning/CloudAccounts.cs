using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet;

namespace NexaLoak.Orchestrator.Features.Provisioning;

/// <summary>Changes one provider in the cloud config, which no caller can read back.</summary>
internal static class CloudAccounts
{
    /// <summary>Adds a provider, or changes the settings that the request has.</summary>
    public static void Set(JsonObject config, CloudAccountRequest account)
    {
        SetLimits(config["limits"] ??= new JsonObject(), account);
        JsonNode? entry = Find(config, account.Name);
        if (account.Token is null ? entry is null : account.Provider is null)
        {
            throw OperatorException.Invalid("A new account or token needs both 'provider' and 'token'.");
        }

        if (entry is null)
        {
            Entries(config).Add(entry = new JsonObject { ["name"] = account.Name });
        }
        else if (account.Provider is not null && entry[account.Provider] is null)
        {
            throw new OperatorException($"{account.Name} is the name of an account at another provider. Choose another name.");
        }

        if (account is { Provider: { } provider, Token: { } token })
        {
            entry[provider] = token;
        }

        if (account.Regions is not null)
        {
            entry["regions"] = new JsonArray([.. account.Regions.Select(region => (JsonNode)region)]);
        }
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

    private static void SetLimits(JsonNode limits, CloudAccountRequest account)
    {
        if (account.MaxServers is { } servers)
        {
            limits["servers"] = servers;
        }

        if (account.MaxMonthly is { } monthly)
        {
            limits["monthly"] =
                limits["monthly"] is JsonObject
                    ? throw new OperatorException("The cloud config has a budget for each currency. Set the whole config instead.")
                    : monthly;
        }
    }

    private static JsonArray Entries(JsonObject config) => (config["clouds"] ??= new JsonArray()).AsArray();

    private static JsonNode? Find(JsonObject config, string name) =>
        Entries(config).FirstOrDefault(entry => entry?["name"]?.ToString().Trim() == name);
}
