using System.Globalization;
using System.Net;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Features.Subscriptions;

namespace NexaLoak.Orchestrator.Features.Vpn.Merging;

/// <summary>
/// Lets connected users open their subscription, although the fleet's addresses are closed to them. A request for a subscription port of
/// the fleet goes to this server's own, so it needs no DNS, and cannot reach anything that is not public.
/// </summary>
/// <param name="Ports">This server's web ports.</param>
/// <param name="Names">The fleet's names. Without any there is no route, so that an upgraded node keeps its running engine.</param>
/// <param name="Address">This server's address.</param>
internal sealed record SubscriptionRoute(IReadOnlyList<WebPort> Ports, IReadOnlyList<string> Names, string Address)
{
    /// <summary>Adds an outbound and its rules for each subscription port.</summary>
    public void AddTo(GuardedConfiguration configuration, IReadOnlyList<string> inbounds, IExitGuard guard)
    {
        if (Names.Count == 0 || inbounds.Count == 0)
        {
            return;
        }

        foreach (
            WebPort port in Ports.Where(one => one is { Port: > 0, IsPublic: true, HasSubscriptions: true }).DistinctBy(one => one.Port)
        )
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
            AddRule("ip", configuration.FleetAddresses.Append(Address).Distinct());

            void AddRule(string key, IEnumerable<string> destinations)
            {
                JsonObject rule = GuardedConfiguration.Rule(inbounds, tag);
                (rule[key], rule["port"], rule["network"]) = (destinations.ToJson(), number, "tcp");
                configuration.Rules.Add(rule);
            }
        }
    }
}
