using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Links;

namespace NexaLoak.Orchestrator.Xray.Profiles;

/// <summary>Lets the Xray config of a location, which lacks the group <c>auto</c>, update while the location is down.</summary>
/// <param name="Hosts">The <see cref="ProfilePlan.UpdateHosts"/>.</param>
/// <param name="Server">A member of <c>auto</c> outside the location. It is never probed, and carries nothing else.</param>
internal sealed record XrayUpdateRoute(IReadOnlyList<string> Hosts, ClientServer Server)
{
    private const string Tag = "update";

    /// <summary>The route for a group; <c>null</c> for <c>auto</c> itself, and if that has no further member.</summary>
    public static XrayUpdateRoute? For(FailoverGroup group, ProfilePlan plan)
    {
        // A single member is not probed, so every update takes this route. It must then outlast any one server.
        bool prefersName = group.Members.Count == 1;
        ClientServer? server = plan.Groups[0]
            .Members.Where(member => group.Members.All(own => own.Host != member.Host))
            .MinBy(member => (member.IsReserve, member.IsByName != prefersName));
        return server is null || plan.UpdateHosts.Count == 0 ? null : new XrayUpdateRoute(plan.UpdateHosts, server);
    }

    /// <summary>Adds it to a config that has its members. An observed member that works is preferred.</summary>
    public void AddTo(XrayRouting routing, JsonObject? observatory)
    {
        string outbound = routing.AddServer(Server, Tag);
        JsonObject rule = routing.AddRule([]).With("domain", [.. Hosts.Select(host => $"full:{host}")]);
        if (observatory?.List("subjectSelector") is { } observed)
        {
            rule["balancerTag"] = routing.AddBalancer(Tag, observed, outbound, takesUntested: true);
        }
        else
        {
            rule["outboundTag"] = outbound;
        }
    }
}
