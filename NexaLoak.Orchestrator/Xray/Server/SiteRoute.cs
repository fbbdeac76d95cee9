using System.Globalization;
using System.Net;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Xray.Server;

/// <summary>
/// Lets connected users open the fleet's site, although the fleet's addresses are otherwise closed to them. A request by one of the
/// fleet's names goes to this server's own site, so it needs no DNS. Only voters serve the admin name, so the site's public ports stay
/// open at the other servers.
/// </summary>
/// <param name="Ports">This server's web ports.</param>
/// <param name="Names">The fleet's names. Without any there is no route, so that an upgraded node keeps its running engine.</param>
/// <param name="Address">This server's address.</param>
/// <param name="MayConnect">Whether this server may connect to an address of the fleet. Its own site answers for the others.</param>
internal sealed record SiteRoute(IReadOnlyList<WebPort> Ports, IReadOnlyList<string> Names, string Address, Func<string, bool> MayConnect)
{
    /// <summary>The ports that stay open, in ascending order.</summary>
    public int[] OpenPorts => [.. SitePorts.Select(port => port.Port).Order()];

    private IEnumerable<WebPort> SitePorts =>
        Ports.Where(one => Names.Count > 0 && one is { Port: > 0, IsPublic: true, HasSubscriptions: true }).DistinctBy(one => one.Port);

    /// <summary>Adds an outbound and its rules for each port of this server's site.</summary>
    public void AddTo(GuardedConfiguration configuration, IReadOnlyList<string> inbounds, IExitGuard guard)
    {
        if (inbounds.Count == 0)
        {
            return;
        }

        foreach (WebPort port in SitePorts)
        {
            string number = port.Port.ToString(CultureInfo.InvariantCulture);
            string tag = $"nexaloak-subscriptions-{number}";
            var outbound = new JsonObject
            {
                ["tag"] = tag,
                ["protocol"] = "freedom",
                ["settings"] = new JsonObject { ["redirect"] = new IPEndPoint(port.Listener, port.Port).ToString() },
            };
            guard.AllowRedirect(outbound);
            configuration.Outbounds.Add(outbound);

            // Some apps resolve the name themselves.
            AddRule("domain", Names.Select(name => $"full:{name}"));
            AddRule("ip", configuration.FleetAddresses.Except(configuration.OpenAddresses).Append(Address).Distinct());

            void AddRule(string key, IEnumerable<string> destinations)
            {
                JsonObject rule = GuardedConfiguration.Rule(inbounds, tag);
                (rule[key], rule["port"], rule["network"]) = (destinations.ToJson(), number, "tcp");
                configuration.Rules.Add(rule);
            }
        }
    }
}
