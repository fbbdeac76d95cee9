using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Xray.Profiles;

/// <summary>Writes the DNS and route sections of a sing-box profile. Pure functions.</summary>
/// <remarks>
/// The TUN device accepts a connection before it has a path, so a browser never falls back from IPv6 to IPv4. Programs therefore get a
/// placeholder address for each name, and the machine that connects to the site resolves the name for the families that it has.
/// </remarks>
internal static class SingBoxRouting
{
    /// <summary>The tag of the outbound that bypasses the VPN.</summary>
    public const string Direct = "direct";

    private const string Remote = "remote";
    private const string Local = "local";
    private const string Placeholder = "placeholder";
    private const int DnsPort = 53;

    /// <summary>The section <c>dns</c>.</summary>
    public static JsonObject Dns(ProfilePlan plan) =>
        new()
        {
            ["servers"] = new JsonArray(
                Resolver("https", Remote).With("server", "1.1.1.1").With("detour", ProfilePlan.Selector),
                Resolver("local", Local),
                Resolver("fakeip", Placeholder).With("inet4_range", "198.18.0.0/15")
            ),
            ["rules"] = new JsonArray(
                Ask(Local).With("domain_suffix", ProfilePlan.LocalDomains),
                // A placeholder is useless once the VPN is off, so it must not stay in caches.
                Ask(Placeholder).With("query_type", ["A"]).With("rewrite_ttl", 1),
                // HTTPS records contain addresses too.
                Action("predefined").With("query_type", ["AAAA", "HTTPS"]).With("rcode", "NOERROR"),
                Ask(Local).With("domain_suffix", plan.Direct.Domains)
            ),
            ["final"] = Remote,
        };

    /// <summary>The section <c>route</c>.</summary>
    public static JsonObject Route(ProfilePlan plan) =>
        new()
        {
            ["rules"] = new JsonArray([.. Rules(plan)]),
            ["final"] = ProfilePlan.Selector,
            ["auto_detect_interface"] = true,
            ["default_domain_resolver"] = Local,
        };

    private static IEnumerable<JsonObject> Rules(ProfilePlan plan)
    {
        yield return Action("hijack-dns").With("port", DnsPort);
        yield return DirectNetworks(plan);

        // For programs with their own resolver. Only a rule before sniffing refuses a connection in time for them to try IPv4.
        if (plan.Servers.Any(server => !server.IsByName && !server.ReachesIpv6))
        {
            yield return Action("reject").With("ip_cidr", ["2000::/3"]).With("no_drop", true);
        }

        yield return Action("sniff");
        yield return new JsonObject { ["outbound"] = Direct }.With("domain_suffix", plan.Direct.Domains);
        if (plan.UpdateHosts.Count > 0)
        {
            yield return new JsonObject { ["outbound"] = ProfilePlan.Auto }.With("domain", plan.UpdateHosts);
        }

        // The operator's networks need a site's address. So does UDP: Xray's replies name it, and sing-box must map it to the placeholder.
        string network = plan.Direct.Networks.Count > 0 ? "" : "udp";
        yield return Action("resolve").With("network", network).With("server", Remote).With("strategy", "prefer_ipv4");
        yield return DirectNetworks(plan);
    }

    private static JsonObject DirectNetworks(ProfilePlan plan) =>
        new JsonObject { ["outbound"] = Direct, ["ip_is_private"] = true }.With("ip_cidr", plan.Direct.Networks);

    private static JsonObject Resolver(string type, string tag) => new() { ["type"] = type, ["tag"] = tag };

    private static JsonObject Ask(string resolver) => new() { ["server"] = resolver };

    private static JsonObject Action(string action) => new() { ["action"] = action };
}
