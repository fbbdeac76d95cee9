using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Features.Users;
using NexaLoak.Orchestrator.Features.Users.Links;

namespace NexaLoak.Orchestrator.Features.Subscriptions;

/// <summary>Writes the part of an Xray config that sends no packet to the standby members while a probed member works.</summary>
/// <remarks>
/// Xray probes all observed outbounds in every round. So it observes a loopback in place of each standby member, and the router decides
/// where that probe goes. The router can ask only whether an observed outbound is alive, and then sends the request to that outbound.
/// Here that is the loopback <c>watch</c>, whose own probe goes through the probed members. A standby member's probe is readdressed to a
/// marker, so that <c>watch</c> can drop it. While <c>watch</c> is dead, the probe gets its address back and goes to the member.
/// </remarks>
internal sealed class XrayStandby
{
    /// <summary>The outbound for traffic that no probed member takes.</summary>
    public const string Entrance = "starting";

    private const string Watch = "watch";
    private const string Gate = "gate";
    private const string Drop = "drop";
    private const string Marker = "gate.invalid";

    private static readonly Uri Probe = new(ProfilePlan.ProbeUrl);

    /// <summary>Writes it.</summary>
    /// <param name="failover">A group with standby members.</param>
    /// <param name="probed">The prefix of the probed members' outbounds.</param>
    public XrayStandby(XrayFailover failover, string probed)
    {
        Outbounds.AddRange([Loopback(Watch), Loopback(Gate), new JsonObject { ["tag"] = Drop, ["protocol"] = "blackhole" }]);
        Rules.Add(From(Watch).With("domain", [$"full:{Marker}"]).With("outboundTag", Drop));
        Rules.Add(From(Watch).With("balancerTag", Watch));

        // While all probed members count as dead, it tries the first, and so recovers in the same round as they do.
        Balancers.Add(XrayFailover.Balancer(Watch, probed, $"{probed}1", "random"));
        foreach ((int index, ClientServer member) in failover.Standby.Index())
        {
            AddMember(member, index + 1);
        }

        // Unlike leastPing, random also picks an outbound whose first probe has not ended. This keeps the first requests off the reserves.
        string[] tiers = [.. failover.Standby.Select(TierOf).Distinct()];
        string last = $"member-{failover.Standby.ToList().IndexOf(failover.Fallback!) + 1}";
        AddStep(Entrance, probed, $"next-{tiers[0]}", "random");
        foreach ((int index, string tier) in tiers.Index())
        {
            AddStep($"next-{tier}", $"{tier}-", index + 1 < tiers.Length ? $"next-{tiers[index + 1]}" : last, "leastPing");
        }

        Observed = [Watch, .. tiers.Select(tier => $"{tier}-")];
    }

    /// <summary>The oldest Xray that runs it. Earlier versions crash when they probe a loopback.</summary>
    public static Version MinVersion { get; } = new(26, 3, 23);

    /// <summary>The prefixes of the outbounds to observe.</summary>
    public IReadOnlyList<string> Observed { get; }

    /// <summary>Its outbounds.</summary>
    public List<JsonObject> Outbounds { get; } = [];

    /// <summary>Its routing rules, which must come before all others.</summary>
    public List<JsonObject> Rules { get; } = [];

    /// <summary>Its balancers.</summary>
    public List<JsonObject> Balancers { get; } = [];

    private static string TierOf(ClientServer member) => member.IsReserve ? "reserve" : "standby";

    private static JsonObject From(string loopback) => new() { ["type"] = "field", ["inboundTag"] = new JsonArray(loopback) };

    private static JsonObject Loopback(string tag) =>
        new()
        {
            ["tag"] = tag,
            ["protocol"] = "loopback",
            ["settings"] = new JsonObject { ["inboundTag"] = tag },
        };

    private static JsonObject Readdress(string tag, string destination, string next) =>
        new()
        {
            ["tag"] = tag,
            ["protocol"] = "freedom",
            ["settings"] = new JsonObject { ["redirect"] = destination },
            ["streamSettings"] = new JsonObject { ["sockopt"] = new JsonObject { ["dialerProxy"] = next } },
        };

    // The marker's port says whose probe it is.
    private void AddMember(ClientServer server, int number)
    {
        (string observed, string member) = ($"{TierOf(server)}-{number}", $"member-{number}");
        (string mark, string gate, string unmark) = ($"mark-{number}", $"{Gate}-{number}", $"unmark-{number}");
        Outbounds.AddRange([
            XrayOutbound.Of(server, member),
            Loopback(observed),
            Readdress(mark, $"{Marker}:{number}", Gate),
            Readdress(unmark, $"{Probe.Host}:{Probe.Port}", member),
        ]);
        Rules.AddRange([
            From(observed).With("domain", [$"full:{Probe.Host}"]).With("port", $"{Probe.Port}").With("outboundTag", mark),
            From(observed).With("outboundTag", member),
            From(Gate).With("port", $"{number}").With("balancerTag", gate),
        ]);
        Balancers.Add(XrayFailover.Balancer(gate, Watch, unmark));
    }

    // A balancer falls back only to an outbound, so a loopback leads to the next balancer.
    private void AddStep(string tag, string prefix, string next, string strategy)
    {
        Outbounds.Add(Loopback(tag));
        Rules.Add(From(tag).With("balancerTag", tag));
        Balancers.Add(XrayFailover.Balancer(tag, prefix, next, strategy));
    }
}
