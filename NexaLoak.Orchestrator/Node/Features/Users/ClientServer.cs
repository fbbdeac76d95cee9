using System.Buffers.Text;
using System.Globalization;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Features.Vpn.Merging;
using NexaLoak.Orchestrator.Fleet.Users;
using Org.BouncyCastle.Crypto.Parameters;

namespace NexaLoak.Orchestrator.Features.Users;

/// <summary>All that a phone app has to know to connect one user to one inbound.</summary>
internal sealed record ClientServer
{
    private static readonly string[] Protocols = ["vless", "vmess", "trojan"];

    /// <summary>What the app shows. It remembers a choice by it.</summary>
    public required string Title { get; init; }

    /// <summary>VLESS, VMess or Trojan, in small letters.</summary>
    public required string Protocol { get; init; }

    /// <summary>Name or address to connect to.</summary>
    public required string Host { get; init; }

    /// <summary>Port to connect to.</summary>
    public required int Port { get; init; }

    /// <summary>The user's UUID.</summary>
    public required string Id { get; init; }

    /// <summary>Of VMess: 0 today.</summary>
    public uint AlterId { get; init; }

    /// <summary>Of VLESS and Trojan: how TLS within TLS is treated; empty for none.</summary>
    public string Flow { get; init; } = "";

    /// <summary>What carries it: <c>tcp</c>, <c>ws</c>, <c>grpc</c> and so on.</summary>
    public string Network { get; init; } = "tcp";

    /// <summary>Of WebSocket and its like: the path.</summary>
    public string Path { get; init; } = "";

    /// <summary>Of WebSocket and its like: the name in the request.</summary>
    public string RequestHost { get; init; } = "";

    /// <summary>Of gRPC: the service.</summary>
    public string ServiceName { get; init; } = "";

    /// <summary><c>none</c>, <c>tls</c> or <c>reality</c>.</summary>
    public string Security { get; init; } = "none";

    /// <summary>The name that TLS asks for.</summary>
    public string ServerName { get; init; } = "";

    /// <summary>What TLS offers to speak.</summary>
    public IReadOnlyList<string> Alpn { get; init; } = [];

    /// <summary>Of REALITY.</summary>
    public string PublicKey { get; init; } = "";

    /// <summary>Of REALITY.</summary>
    public string ShortId { get; init; } = "";

    /// <summary>Which browser the app's TLS is to look like.</summary>
    public string Fingerprint { get; init; } = "chrome";

    /// <summary>Whether the app is to send all through one connection, where its form can say so.</summary>
    public bool IsSingle { get; init; }

    /// <summary>Whether the subscription can be had at the same port.</summary>
    public bool HasSubscription => Security == "tls" && Network == "tcp" && Protocol != "vmess";

    /// <summary>Reads them out of a server's configuration: one for each inbound that lets the user in and whose protocol apps know.</summary>
    /// <param name="root">The operator's document, with the server's values in it.</param>
    /// <param name="user">The user.</param>
    /// <param name="address">The server's address.</param>
    /// <param name="domain">The service's domain, which TLS asks for.</param>
    /// <param name="title">What the app shows for the first one. The others have their tag or number behind it.</param>
    public static IReadOnlyList<ClientServer> In(JsonObject root, FleetUser user, string address, string domain, string title)
    {
        JsonObject[] inbounds = [.. root.Items("inbounds").OfType<JsonObject>()];
        var servers = new List<ClientServer>();
        foreach (JsonObject inbound in inbounds.Where(inbound => Protocols.Contains(inbound.Text("protocol")?.ToLowerInvariant())))
        {
            IEnumerable<JsonObject> clients = ((inbound["settings"] as JsonObject)?["clients"] as JsonArray)?.OfType<JsonObject>() ?? [];
            if (clients.FirstOrDefault(client => UserSeat.GroupOf(client) is { } group && user.IsIn(group)) is { } client && Door.Of(inbounds, inbound, address) is { } door)
            {
                string name = inbound.Text("tag") is { Length: > 0 } tag ? tag : (servers.Count + 1).ToString(CultureInfo.InvariantCulture);
                servers.Add(Of(inbound, door, client, user.Id, address, domain, servers.Count == 0 ? title : $"{title} {name}"));
            }
        }

        return servers;
    }

    private static ClientServer Of(JsonObject inbound, JsonObject door, JsonObject client, string id, string host, string domain, string title)
    {
        var stream = inbound["streamSettings"] as JsonObject;
        var outer = door["streamSettings"] as JsonObject;
        string network = stream?.Text("network")?.ToLowerInvariant() switch { null or "" or "raw" => "tcp", "splithttp" => "xhttp", var other => other };
        var transport = stream?[$"{network}Settings"] as JsonObject;
        var server = new ClientServer
        {
            Title = title,
            Protocol = inbound.Text("protocol")!.ToLowerInvariant(),
            Host = host,
            Port = int.TryParse(door["port"]?.ToString().Split('-', ',')[0], NumberStyles.None, CultureInfo.InvariantCulture, out int port) ? port : 443,
            Id = id,
            AlterId = client["alterId"] is JsonValue value && value.TryGetValue(out uint number) ? number : 0,
            Flow = client.Text("flow") ?? "",
            Network = network,
            Path = transport?.Text("path") ?? "",
            RequestHost = transport?.Text("host") ?? (transport?["headers"] as JsonObject)?.Text("Host") ?? "",
            ServiceName = transport?.Text("serviceName") ?? "",
        };
        return (outer?.Text("security")?.ToLowerInvariant(), outer?["tlsSettings"] as JsonObject, outer?["realitySettings"] as JsonObject) switch
        {
            // WebSocket is a request of HTTP/1.
            ("tls", var tls, _) => server with { Security = "tls", ServerName = tls?.Text("serverName") ?? domain, Alpn = network is "ws" or "httpupgrade" ? ["http/1.1"] : tls?.List("alpn") ?? [] },
            ("reality", _, { } reality) => server with
            {
                Security = "reality",
                ServerName = First(reality, "serverNames"),
                ShortId = First(reality, "shortIds"),
                PublicKey = PublicKeyOf(reality.Text("privateKey") ?? ""),
            },
            _ => server,
        };
    }

    private static string First(JsonObject fields, string key) => fields.List(key) is [var first, ..] ? first : "";

    /// <summary>The public key for a REALITY private key.</summary>
    /// <exception cref="OperatorException">The private key is invalid.</exception>
    public static string PublicKeyOf(string privateKey)
    {
        try
        {
            return Base64Url.EncodeToString(new X25519PrivateKeyParameters(Base64Url.DecodeFromChars(privateKey)).GeneratePublicKey().GetEncoded());
        }
        catch (Exception error) when (error is FormatException or ArgumentException)
        {
            throw new OperatorException("The private key for REALITY is none, so no link can be made. Make one with 'xray x25519'.", error);
        }
    }
}
