using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Xray.Links;

/// <summary>Reads an inbound's transport as a client needs it. Pure functions.</summary>
internal static class TransportReader
{
    // XHTTP keys that are written elsewhere or concern only the server. downloadSettings may contain a private key.
    private static readonly HashSet<string> NotExtra = new(StringComparer.OrdinalIgnoreCase)
    {
        "host",
        "path",
        "mode",
        "extra",
        "downloadSettings",
        "acceptProxyProtocol",
        "noSSEHeader",
        "scMaxBufferedPosts",
        "scStreamUpServerSecs",
        "serverMaxHeaderBytes",
    };

    /// <summary>Adds the transport to an entry. <see cref="LinkRules"/> decides whether that is all there is to know.</summary>
    public static ClientServer Read(ClientServer server, Inbound inbound, ServerEngine engine)
    {
        JsonObject settings = inbound.TransportSettings;
        string headerType = inbound.HeaderType;
        string path = settings.Text("path") ?? "";
        string host = settings.Text("host") is { Length: > 0 } named ? named : HostHeader(settings);
        string network = inbound.Transport.Name;
        server = server with { Network = network, FinalMask = engine.IsXray ? MasksOf(inbound, network) : "" };
        return network switch
        {
            "tcp" when headerType == "http" => WithRequest(server, settings.Section("header").Section("request")),
            "ws" or "httpupgrade" => server with { Path = path, RequestHost = host },
            "xhttp" => server with { Path = path, RequestHost = host, Mode = settings.Text("mode") ?? "", Extra = ExtraOf(settings) },
            "http" => server with { Path = path, RequestHost = settings.List("host") is [var first, ..] ? first : "" },
            "kcp" => server with { HeaderType = headerType, Seed = settings.Text("seed") ?? "" },
            "quic" => server with { HeaderType = headerType, Mode = settings.Text("security") ?? "", Seed = settings.Text("key") ?? "" },
            "grpc" => WithService(server, settings),
            "hysteria" when SalamanderPasswordOf(inbound) is { } password => server with { FinalMask = "", SalamanderPassword = password },
            _ => server,
        };
    }

    /// <summary>The password of an inbound's only mask, if that is the Salamander that all Hysteria2 clients have.</summary>
    public static string? SalamanderPasswordOf(Inbound inbound) =>
        inbound.Stream.Section("finalmask")["udp"] is JsonArray and [JsonObject mask]
        && mask.Keyword("type") == "salamander"
        && mask["settings"] is JsonObject { Count: 1 } settings
            ? settings.Text("password")
            : null;

    private static ClientServer WithRequest(ClientServer server, JsonObject request) =>
        server with
        {
            HeaderType = "http",
            Path = request.List("path") is [var path, ..] ? path : "/",
            RequestHost = HostHeader(request),
        };

    // A custom path may name both methods, as in "/a/one|multi". The server accepts either mode.
    private static ClientServer WithService(ClientServer server, JsonObject settings)
    {
        string service = settings.Text("serviceName") ?? "";
        string own = service.StartsWith('/') ? service.Split('|')[0] : service;
        return server with
        {
            ServiceName = own,
            RequestHost = settings.Text("authority") ?? "",
            Mode = settings["multiMode"]?.ToString() == "true" && own == service ? "multi" : "",
        };
    }

    private static string HostHeader(JsonObject settings) => settings.Section("headers").List("Host") is [var host, ..] ? host : "";

    // Both ends read the same keys, so a copy also covers those of later versions. Xray ignores the keys beside "extra".
    private static string ExtraOf(JsonObject settings)
    {
        JsonObject extra = new(
            (settings["extra"] as JsonObject ?? settings)
                .Where(field => !NotExtra.Contains(field.Key))
                .Select(field => KeyValuePair.Create(field.Key, field.Value?.DeepClone()))
        );
        return extra.Count == 0 ? "" : extra.ToJsonString();
    }

    // Without a mask Xray's mKCP differs from V2Ray's, which is what a link without this parameter means.
    private static string MasksOf(Inbound inbound, string network)
    {
        var masks = new JsonObject();
        foreach (string key in (string[])["tcp", "udp"])
        {
            if (inbound.Stream.Section("finalmask")[key] is JsonArray { Count: > 0 } list)
            {
                masks[key] = list.DeepClone();
            }
        }

        return masks.Count > 0 ? masks.ToJsonString()
            : network == "kcp" ? """{"udp":[]}"""
            : "";
    }
}
