using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Profiles;

namespace NexaLoak.Orchestrator.Xray.Server;

/// <summary>
/// Delays sing-box's probes on reserves. sing-box leaves a member that works only for a much faster one, so it would stay on a reserve
/// for good. The engine pauses in the middle of the request, which needs no help from the node.
/// </summary>
internal static class ReserveDelay
{
    /// <summary>The outbound for TCP reserves, and the balancer that normally chooses it.</summary>
    public const string Tag = "nexaloak-delayed-probes";

    /// <summary>Its counterpart to <see cref="ProbeRoute.Relay"/>.</summary>
    public const string RelayTag = "nexaloak-delayed-relay";

    // UDP reserves cost the server most, so they answer last.
    private const string UdpTag = "nexaloak-delayed-udp";

    private const int StepMs = SingBoxProfile.ToleranceMs + 500;

    // More than half of a request, so that an Xray without "maxSplit" pauses only once too.
    private const int FirstPartBytes = 80;

    /// <summary>Whether an engine's config has it.</summary>
    public static bool IsIn(JsonObject root) => root.Objects("outbounds").Any(outbound => outbound.Text("tag") is Tag or UdpTag);

    /// <summary>Changes a config in place, after <see cref="ProbeRoute.AddRelay"/>.</summary>
    public static void Add(JsonObject root, IEnumerable<string> userInbounds)
    {
        ILookup<bool, string> byIsUdp = root
            .Inbounds.Where(inbound => userInbounds.Contains(inbound.Tag) && inbound.IsReserve)
            .ToLookup(inbound => inbound.IsUdp, inbound => inbound.Tag);
        if (root.RoutingRules.FirstOrDefault(rule => rule.Text("balancerTag") == ProbeRoute.Tag) is not { } ordinary)
        {
            return;
        }

        if (byIsUdp.Contains(false))
        {
            AddRule(ordinary, byIsUdp[false], "balancerTag", Tag);
            root.Part("routing").Items("balancers").Add((JsonNode)new JsonObject { ["tag"] = Tag, ["selector"] = new JsonArray(Tag) });
            AddOutbound(root, ProbeRoute.Tag, Tag, StepMs);
            AddOutbound(root, ProbeRoute.RelayTag, RelayTag, StepMs);
        }

        if (byIsUdp.Contains(true))
        {
            AddRule(ordinary, byIsUdp[true], "outboundTag", UdpTag);
            AddOutbound(root, ProbeRoute.Tag, UdpTag, 2 * StepMs);
        }
    }

    private static void AddRule(JsonObject ordinary, IEnumerable<string> inbounds, string targetKey, string target)
    {
        JsonObject rule = ordinary.DeepClone().AsObject();
        rule.Remove("balancerTag");
        (rule["inboundTag"], rule[targetKey]) = (inbounds.ToJson(), target);
        rule["attrs"] = new JsonObject { [":path"] = $"[?]{SingBoxProfile.ProbeQuery}$" };
        ordinary.Parent!.AsArray().Insert(ordinary.GetElementIndex(), rule);
    }

    private static void AddOutbound(JsonObject root, string original, string tag, int delayMs)
    {
        JsonObject outbound = root.Objects("outbounds").First(one => one.Text("tag") == original).DeepClone().AsObject();
        outbound["tag"] = tag;

        // That level's idle timeout would end the connection during the pause. sing-box closes its probes itself.
        outbound.Part("settings").Remove("userLevel");
        outbound.Part("settings")["fragment"] = new JsonObject
        {
            ["packets"] = "1-1",
            ["length"] = $"{FirstPartBytes}",
            ["interval"] = $"{delayMs}",
            ["maxSplit"] = "2",
        };
        root.Items("outbounds").Add((JsonNode)outbound);
    }
}
