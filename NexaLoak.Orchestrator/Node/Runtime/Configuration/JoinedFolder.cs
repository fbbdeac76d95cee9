using System.Globalization;
using System.Net;
using System.Text.Json.Nodes;

namespace NexaLoak.Orchestrator.Configuration;

/// <summary>Writes the files of a server that has joined.</summary>
internal static class JoinedFolder
{
    /// <summary>What there is to write, by name of the file. The configuration comes last: with it the server is whole.</summary>
    public static IReadOnlyList<(string Name, string Content)> Files(JoinedServer server) =>
    [
        ("ca.crt", server.Authority),
        ("node.key", server.Key),
        (FleetFolder.ConfigurationFile, Configuration(server).ToJsonString(ReadableJson.Options) + "\n"),
    ];

    /// <summary>Its configuration.</summary>
    public static JsonObject Configuration(JoinedServer server)
    {
        var shared = (JsonObject)server.Shared.DeepClone();
        JsonArray members = shared["members"]!.AsArray();
        JsonNode voter = members[0]!;
        int raftPort = PortOf(voter["raft"]!);
        var self = new JsonObject { ["name"] = server.Name, ["id"] = server.RaftId, ["raft"] = At(server.Address, raftPort), ["joined"] = true };
        if (voter["fleet"] is { } fleet)
        {
            self["fleet"] = At(server.Address, PortOf(fleet));
        }

        members.Add((JsonNode)self);
        var configuration = new JsonObject
        {
            ["cluster"] = shared["cluster"]!.DeepClone(),
            ["node"] = server.Name,
            ["address"] = server.Address.ToString(),
            ["dataDirectory"] = server.DataDirectory,
            ["tls"] = new JsonObject { ["authority"] = "ca.crt", ["certificate"] = Path.Combine(server.DataDirectory, "node.crt"), ["key"] = "node.key" },
        };
        ReadOnlySpan<(string, string)> optional = [("ipv6", server.Ipv6), ("country", server.Country), ("provider", server.Provider)];
        foreach ((string label, string text) in optional)
        {
            if (text.Length > 0)
            {
                configuration[label] = text;
            }
        }

        foreach ((string key, JsonNode? value) in shared.Where(part => !configuration.ContainsKey(part.Key)))
        {
            configuration[key] = value?.DeepClone();
        }

        configuration["api"]!["listen"] = Api(configuration["api"]!["listen"]!, server.Address);
        if (!server.HasAddress)
        {
            JsonObject raft = configuration["raft"] as JsonObject ?? [];
            raft["listen"] = At(IPAddress.Any, raftPort);
            configuration["raft"] = raft;
        }

        RemoveMissingProgram(configuration["vpn"]!.AsObject());
        return configuration;
    }

    // On most fleets the API is on loopback. Where it is on the server's own address, it is on this one's here.
    private static string Api(JsonNode listen, IPAddress address)
    {
        var voter = IPEndPoint.Parse(listen.GetValue<string>());
        return voter.Address.Equals(IPAddress.Loopback) || voter.Address.Equals(IPAddress.Any) ? voter.ToString() : At(address, voter.Port);
    }

    // The engine may lie elsewhere here: then it is looked for.
    private static void RemoveMissingProgram(JsonObject vpn)
    {
        if (vpn["program"]?.GetValue<string>() is { } program && !File.Exists(program))
        {
            vpn.Remove("program");
        }
    }

    private static int PortOf(JsonNode place) => IPEndPoint.Parse(place.GetValue<string>()).Port;

    private static string At(IPAddress address, int port) => string.Create(CultureInfo.InvariantCulture, $"{address}:{port}");
}
