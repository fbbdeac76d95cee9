using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;

namespace NexaLoak.Orchestrator.Xray.Config;

/// <summary>One way in which apps connect to an inbound. A setting that is <c>null</c> is derived from the inbound.</summary>
internal sealed record ClientPath
{
    /// <summary>The key of the list in an inbound's options.</summary>
    public const string Key = "paths";

    /// <summary>The most paths of an inbound.</summary>
    public const int MaxCount = 16;

    /// <summary>The default port of a proxy.</summary>
    public const int HttpsPort = 443;

    /// <summary>Stands for the user's name in a title.</summary>
    public const string UserName = "{user}";

    private const int IdLength = 8;

    /// <summary>The only path of an inbound that lists none.</summary>
    public static ClientPath Default { get; } = new();

    /// <summary>The inbound's name in messages.</summary>
    public string Inbound { get; init; } = "";

    /// <summary>The position in the inbound's list, from 1.</summary>
    public int Number { get; init; } = 1;

    public string? Address { get; init; }

    public int? Port { get; init; }

    /// <summary>What a proxy that terminates TLS offers: <c>tls</c> or <c>none</c>.</summary>
    public string? Security { get; init; }

    public string? ServerName { get; init; }

    public string? Host { get; init; }

    public string? Path { get; init; }

    /// <summary>The protocols, separated by commas.</summary>
    public string? Alpn { get; init; }

    public string? Fingerprint { get; init; }

    public TlsFragment? Fragment { get; init; }

    public string? Title { get; init; }

    public bool IsReserve { get; init; }

    /// <summary>Whether apps connect to something in front of the engine.</summary>
    public bool HasEndpoint => Port is not null || (Address ?? Security) is not null;

    /// <summary>The paths of a validated inbound, in their order. There is at least one.</summary>
    public static ClientPath[] Of(Inbound inbound) =>
        [
            .. ItemsOf(inbound)
                .Select(
                    (item, index) =>
                        Read(item) with
                        {
                            Inbound = inbound.Name,
                            Number = index + 1,
                            IsReserve = (item["reserve"] ?? FleetOptions.Find(inbound.Json, "reserve"))?.ToString() == "true",
                        }
                ),
        ];

    /// <summary>The same as the operator wrote them.</summary>
    public static JsonObject[] ItemsOf(Inbound inbound) =>
        FleetOptions.Find(inbound.Json, Key) is JsonArray list
            ? [.. list.OfType<JsonObject>()]
            :
            [
                [],
            ];

    /// <summary>The option <c>public</c>, which holds defaults for all paths of an inbound; <c>null</c> if it is absent.</summary>
    public static ClientPath? SharedBy(Inbound inbound) =>
        FleetOptions.Find(inbound.Json, "public") is JsonObject item && Read(item) is var shared
            ? shared with
            {
                Port = shared.Port ?? HttpsPort,
            }
            : null;

    /// <summary>The settings of the proxy on an inbound's first path; <c>null</c> if apps connect directly.</summary>
    public static JsonObject? ProxyOf(Inbound inbound) =>
        FleetOptions.Find(inbound.Json, "public") as JsonObject
        ?? ItemsOf(inbound).Take(1).FirstOrDefault(item => (item["address"] ?? item["port"] ?? item["security"]) is not null);

    /// <summary>The path with a proxy's settings in place of those that it lacks.</summary>
    public ClientPath Behind(ClientPath? proxy) =>
        proxy is not { HasEndpoint: true }
            ? this
            : this with
            {
                Address = Address ?? proxy.Address,
                Port = Port ?? proxy.Port,
                Security = Security ?? proxy.Security,
                ServerName = ServerName ?? proxy.ServerName,
                Host = Host ?? proxy.Host,
            };

    /// <summary>Identifies the path by its inbound and its settings. Its position changes when another path is removed.</summary>
    public string ToId()
    {
        // Released IDs are hashes of this text. Append a new setting only if it is set, and change nothing else.
        string fragment = Fragment is { } split
            ? $"TlsFragment {{ Length = {split.Length}, Delay = {split.Delay}, Packets = {split.Packets}, IsTooSlow = {split.IsTooSlow} }}"
            : "";
        string text =
            $"ClientPath {{ Inbound = {Inbound}, Number = 0, Address = {Address}, Port = {Port}, Security = {Security}, "
            + $"ServerName = {ServerName}, Host = {Host}, Path = {Path}, Alpn = {Alpn}, Fingerprint = {Fingerprint}, "
            + $"Fragment = {fragment}, Title = {Title}, IsReserve = {IsReserve}, HasEndpoint = {HasEndpoint} }}";
        return Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)))[..IdLength];
    }

    /// <summary>The operator's title for a user's entry at a location; <c>null</c> for none.</summary>
    public string? TitleAt(string location, string user) =>
        Title?.Replace("{location}", location, StringComparison.Ordinal).Replace(UserName, user, StringComparison.Ordinal);

    private static ClientPath Read(JsonObject item) =>
        new()
        {
            Address = item.Text("address"),
            Port = int.TryParse(item["port"]?.ToString(), CultureInfo.InvariantCulture, out int port) ? port : null,
            Security = item.Text("security"),
            ServerName = item.Text("serverName"),
            Host = item.Text("host"),
            Path = item.Text("path"),
            Alpn = item.List("alpn") is { } protocols ? string.Join(',', protocols) : null,
            Fingerprint = item.Text("fingerprint"),
            Fragment = item.Text("fragment") is { } fragment ? TlsFragment.Parse(fragment) : null,
            Title = item.Text("title"),
        };
}
