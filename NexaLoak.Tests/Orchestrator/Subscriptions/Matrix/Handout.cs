using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Links;
using NexaLoak.Orchestrator.Xray.Profiles;

namespace NexaLoak.Tests.Orchestrator.Subscriptions.Matrix;

/// <summary>What a subscription gives a user.</summary>
internal sealed record Handout(IReadOnlyList<string> Links, JsonArray Xray, JsonObject SingBox, JsonObject Clash)
{
    private static readonly JsonSerializerOptions Plain = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    /// <summary>The outbound of each single server's Xray config, with the config's title as its tag.</summary>
    public IEnumerable<JsonObject> XrayOutbounds => OutboundsOf(Xray);

    /// <summary>The same in the flat form that v2rayNG gets.</summary>
    public JsonObject[] FlatOutbounds { get; private init; } = [];

    public IEnumerable<JsonObject> SingBoxOutbounds =>
        SingBox["outbounds"]!.AsArray().OfType<JsonObject>().Where(outbound => outbound["server"] is not null);

    /// <summary>A subscription with a numbered location for each entry, because a profile has only some entries of a location.</summary>
    public static Handout WithEach(IReadOnlyList<ClientServer> entries, DirectSites direct, string clashAgent)
    {
        ClientServer[] apart = [.. entries.Select((entry, index) => entry with { Location = $"{index:00} {entry.Title}" })];
        SubscriptionFormat clash = SubscriptionForms.For(clashAgent, "clash")!;
        return new Handout(
            [.. entries.Select(ClientLinks.Of)],
            XrayProfile.Of(apart, direct),
            SingBoxProfile.Of(apart, direct),
            JsonNode.Parse(ClashProfile.Write(apart, direct, core: clash.Core))!.AsObject()
        )
        {
            FlatOutbounds = [.. OutboundsOf(XrayProfile.Of(apart, direct, core: SubscriptionForms.For("v2rayNG/2.3.5")!.Core))],
        };
    }

    /// <summary>One line for each entry.</summary>
    public string Record() =>
        string.Concat(
            Links
                .Select(LinkImporter.Decode)
                .Concat(XrayOutbounds.Concat(SingBoxOutbounds).Select(outbound => outbound.ToJsonString(Plain)))
                .Select(line => $"{line}\n")
        );

    private static IEnumerable<JsonObject> OutboundsOf(JsonArray configs) =>
        configs
            .Where(config => config!["observatory"] is null)
            .Select(config =>
            {
                JsonObject outbound = config!["outbounds"]![0]!.DeepClone().AsObject();
                outbound["tag"] = $"{config["remarks"]}".Split(' ', 2)[1];
                return outbound;
            });
}
