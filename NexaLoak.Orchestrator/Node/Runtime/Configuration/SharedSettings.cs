using System.Text.Json;
using System.Text.Json.Nodes;

namespace NexaLoak.Orchestrator.Configuration;

/// <summary>Picks the parts of a configuration that a server has in common with the others, so that one that joins need not be told them by hand.</summary>
internal static class SharedSettings
{
    /// <summary>What belongs to one server, and is no news or no business of another.</summary>
    private static readonly string[] Own =
        ["node", "address", "ipv6", "country", "provider", "dataDirectory", "runtimeDirectory", "members", "tls", "edge", "mesh", "logLevel"];

    /// <summary>The common parts of a configuration file.</summary>
    public static JsonObject Of(JsonElement root)
    {
        JsonObject shared = JsonObject.Create(root)!.DeepClone().AsObject();
        foreach (string key in Own)
        {
            shared.Remove(key);
        }

        // Where it listens when that differs from its address, and its files, are its own too.
        (shared["raft"] as JsonObject)?.Remove("listen");
        (shared["dns"] as JsonObject)?.Remove("tokenFile");
        (shared["connections"] as JsonObject)?.Remove("networks");
        (shared["api"] as JsonObject)?.Remove("certificate");
        (shared["api"] as JsonObject)?.Remove("key");
        return shared;
    }
}
