using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace NexaLoak.Tests.Orchestrator.Subscriptions.Matrix;

/// <summary>What a subscription gives a user.</summary>
internal sealed record Handout(IReadOnlyList<string> Links, JsonArray Xray, JsonObject SingBox, JsonObject Clash)
{
    private static readonly JsonSerializerOptions Plain = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    /// <summary>The outbound of each single server's Xray config, with the config's title as its tag.</summary>
    public IEnumerable<JsonObject> XrayOutbounds =>
        Xray.Where(config => config!["observatory"] is null)
            .Select(config =>
            {
                JsonObject outbound = config!["outbounds"]![0]!.DeepClone().AsObject();
                outbound["tag"] = (string?)config["remarks"];
                return outbound;
            });

    public IEnumerable<JsonObject> SingBoxOutbounds =>
        SingBox["outbounds"]!.AsArray().OfType<JsonObject>().Where(outbound => outbound["server"] is not null);

    /// <summary>The same without the entries that connect to a name, which no resolver here knows. Their titles begin with it.</summary>
    public Handout WithoutEntriesAt(string name)
    {
        (JsonObject singBox, JsonObject clash) = ((JsonObject)SingBox.DeepClone(), (JsonObject)Clash.DeepClone());
        JsonArray outbounds = singBox["outbounds"]!.AsArray();
        outbounds.RemoveAll(outbound => IsAtName(outbound!["tag"]));
        clash["proxies"]!.AsArray().RemoveAll(proxy => IsAtName(proxy!["name"]));
        IEnumerable<JsonNode?> groups = outbounds
            .Select(outbound => outbound!["outbounds"])
            .Concat(clash["proxy-groups"]!.AsArray().Select(group => group!["proxies"]));
        foreach (JsonArray members in groups.OfType<JsonArray>())
        {
            members.RemoveAll(IsAtName);
        }

        return new Handout(
            [.. Links.Where(link => !IsAtName(LinkImporter.Import(link)["tag"]))],
            [.. Xray.Where(config => !IsAtName(config!["remarks"])).Select(config => config!.DeepClone())],
            singBox,
            clash
        );

        bool IsAtName(JsonNode? title) => ((string)title!).StartsWith(name, StringComparison.Ordinal);
    }

    /// <summary>One line for each entry.</summary>
    public string Record() =>
        string.Concat(
            Links
                .Select(LinkImporter.Decode)
                .Concat(XrayOutbounds.Concat(SingBoxOutbounds).Select(outbound => outbound.ToJsonString(Plain)))
                .Select(line => $"{line}\n")
        );
}
