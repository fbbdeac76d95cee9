using System.Text.Json.Nodes;
using NexaLoak.Tests.Orchestrator.Vpn;

namespace NexaLoak.Tests.Orchestrator.Subscriptions.Matrix;

/// <summary>One client process, with a SOCKS port for each entry that a user has got.</summary>
internal sealed class MatrixClient : IDisposable
{
    private readonly ProgramRun _process;

    /// <param name="core">The client.</param>
    /// <param name="links">The links that <c>users add</c> has printed.</param>
    /// <param name="handout">The subscription.</param>
    /// <param name="folder">Where the server's certificate is.</param>
    public MatrixClient(Core core, IEnumerable<string> links, Handout handout, string folder)
    {
        JsonObject? profile =
            core.IsSingBox ? handout.SingBox
            : core.IsClash ? handout.Clash
            : null;
        JsonObject[] outbounds =
            core.IsSingBox ? [.. handout.SingBoxOutbounds]
            : core.IsClash ? [.. handout.Clash["proxies"]!.AsArray().OfType<JsonObject>()]
            :
            [
                .. links.Select(LinkImporter.Import).Select(Resolve).Select(outbound => Tagged("link", outbound)).Where(IsKnown),
                .. handout.Links.Select(LinkImporter.Import).Select(outbound => Tagged("subscription", outbound)).Where(IsKnown),
                .. handout.XrayOutbounds.Select(outbound => Tagged("profile", outbound)),
                .. (core.Name == "xray" ? handout.FlatOutbounds : []).Select(outbound => Tagged("flat", outbound.DeepClone().AsObject())),
            ];
        (string Tag, int Port)[] ports =
        [
            .. outbounds.Select(outbound => ((string)outbound[core.IsClash ? "name" : "tag"]!, Alone.FreePort())),
        ];
        Entries = [.. ports.Select(one => ($"{core.Name} {(profile is null ? "" : "profile ")}{one.Tag}", one.Port))];
        IEnumerable<JsonObject> inbounds = ports.Select(one => core.Socks($"in {one.Tag}", one.Port));
        JsonObject config = core.Confine(profile ?? [], inbounds);
        JsonArray rules = [.. ports.Select(one => Rule(core, one.Tag))];
        if (core.IsClash)
        {
            config["rules"] = rules;
        }
        else if (core.IsSingBox)
        {
            config["route"]!["rules"] = rules;
        }
        else
        {
            (config["outbounds"], config["routing"]) = (new JsonArray(outbounds), new JsonObject { ["rules"] = rules });
        }

        _process = core.Start(config, folder);

        // An app with a current Xray has to refuse links for the transports that only V2Ray has, or to translate them.
        bool IsKnown(JsonObject outbound) =>
            core.Name == "v2ray"
            || outbound["streamSettings"]!["finalmask"] is not null
            || (string?)outbound["streamSettings"]!["network"] is not ("kcp" or "http");
    }

    public IReadOnlyList<(string Name, int Port)> Entries { get; }

    public bool HasExited => _process.HasExited;

    public IEnumerable<string> Log => _process.Output.Concat(_process.Errors).TakeLast(20);

    public void Dispose() => _process.Dispose();

    // Stands in for DNS.
    private static JsonObject Resolve(JsonObject outbound)
    {
        JsonObject settings = outbound["settings"]!.AsObject();
        JsonNode server = settings.ContainsKey("address") ? settings : settings.Single().Value![0]!;
        server["address"] =
            (string?)server["address"] == SiteCertificate.Domain
                ? "127.0.0.1"
                : throw new InvalidDataException($"{server["address"]} is not the service's domain");
        return outbound;
    }

    private static JsonObject Tagged(string source, JsonObject outbound)
    {
        outbound["tag"] = $"{source} {outbound["tag"]}";
        return outbound;
    }

    private static JsonNode Rule(Core core, string tag) =>
        core.IsClash ? JsonValue.Create($"IN-NAME,in {tag},{tag}")
        : core.IsSingBox ? new JsonObject { ["inbound"] = $"in {tag}", ["outbound"] = tag }
        : new JsonObject
        {
            ["type"] = "field",
            ["inboundTag"] = new JsonArray($"in {tag}"),
            ["outboundTag"] = tag,
        };
}
