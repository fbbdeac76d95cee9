using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Links;

namespace NexaLoak.Orchestrator.Xray.Profiles;

/// <summary>Collects the outbounds, rules and balancers of an Xray client config. A method that adds a tag returns it.</summary>
/// <param name="core">The core that runs it.</param>
internal sealed class XrayRouting(ClientCore core)
{
    /// <summary>The outbounds. Apps test the delay of the first one, and show its address if they can read its settings.</summary>
    public JsonArray Outbounds { get; } = [];

    /// <summary>The rules, of which the first match counts.</summary>
    public JsonArray Rules { get; } = [];

    /// <summary>The balancers.</summary>
    public JsonArray Balancers { get; } = [];

    /// <summary>Adds an entry. Some versions of v2rayNG count traffic only for tags that begin with "proxy".</summary>
    public string AddServer(ClientServer server, string suffix)
    {
        string tag = $"proxy-{suffix}";
        JsonNode outbound = server.Network == "xhttp" ? PhoneXhttp.Outbound(server, tag) : XrayOutbound.Of(server, tag);
        if (core.NeedsFlatSettings)
        {
            outbound["settings"] = XrayOutbound.FlatSettings(server);
        }

        Outbounds.Add(outbound);
        return tag;
    }

    /// <summary>Adds an outbound that is no entry.</summary>
    public string AddOutbound(string tag, string protocol, JsonObject? settings = null, JsonObject? stream = null)
    {
        var outbound = new JsonObject { ["tag"] = tag, ["protocol"] = protocol };
        Outbounds.Add((JsonNode)outbound.With("settings", settings).With("streamSettings", stream));
        return tag;
    }

    /// <summary>Adds an outbound that returns connections to the router, with its tag as their inbound.</summary>
    public string AddLoopback(string tag, JsonObject? sniffing = null) =>
        AddOutbound(tag, "loopback", new JsonObject { ["inboundTag"] = tag }.With("sniffing", sniffing));

    /// <summary>Adds an outbound that changes the destination, and passes connections to another outbound.</summary>
    public string AddRedirect(string tag, string destination, string next) =>
        AddOutbound(
            tag,
            "freedom",
            new JsonObject { ["redirect"] = destination },
            new JsonObject { ["sockopt"] = new JsonObject { ["dialerProxy"] = next } }
        );

    /// <summary>Adds a rule for these inbounds, or for all if there are none. The caller completes it.</summary>
    public JsonObject AddRule(IReadOnlyList<string> inbounds)
    {
        JsonObject rule = new JsonObject { ["type"] = "field" }.With("inboundTag", inbounds);
        Rules.Add((JsonNode)rule);
        return rule;
    }

    /// <summary>Adds a balancer that picks an outbound whose last probe has passed.</summary>
    /// <param name="tag">The balancer's tag.</param>
    /// <param name="prefixes">The prefixes of the outbounds' tags.</param>
    /// <param name="fallback">The outbound to use if it can pick none.</param>
    /// <param name="takesUntested">Whether it also picks an outbound whose first probe has not ended.</param>
    public string AddBalancer(string tag, IEnumerable<string> prefixes, string fallback, bool takesUntested)
    {
        JsonNode balancer = new JsonObject
        {
            ["tag"] = tag,
            ["selector"] = prefixes.ToJson(),
            ["strategy"] = new JsonObject { ["type"] = takesUntested ? "random" : "leastPing" },
            ["fallbackTag"] = fallback,
        };
        Balancers.Add(balancer);
        return tag;
    }
}
