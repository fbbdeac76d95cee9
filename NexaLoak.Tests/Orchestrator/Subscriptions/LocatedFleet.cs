using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Xray.Presets;
using NexaLoak.Tests.Orchestrator.Fuzzing;

namespace NexaLoak.Tests.Orchestrator.Subscriptions;

/// <summary>The subscriptions of a fleet with the default preset, whose server <c>nN</c> has the address <c>N1.N3.N7.N</c>.</summary>
internal static class LocatedFleet
{
    private static readonly RealityOptions Options = new("${site}", ["${domain}"], ["0123456789abcdef"], "/fedcba9876543210", null)
    {
        HasReserves = true,
    };

    public static string AddressOf(int server) => $"{server}1.{server}3.{server}7.{server}";

    /// <param name="query">The request, whose token is replaced.</param>
    /// <param name="countries">One for each server, separated by spaces.</param>
    /// <param name="change">Further changes of the state.</param>
    public static Subscription Ask(SubscriptionQuery query, string countries, Func<FleetData, FleetData>? change = null)
    {
        using var fleet = new FuzzFleet();
        using var voter = new FuzzVoter(fleet);
        fleet.Reset(data =>
        {
            FleetNode model = data.Nodes["n5"];
            foreach ((int number, string country) in countries.Split(' ').Select((country, index) => (index + 1, country)))
            {
                FleetNode node = data.Nodes.GetValueOrDefault($"n{number}") ?? model with { Name = $"n{number}", RaftId = (ulong)number };
                node = node with { Address = AddressOf(number), Profile = node.Profile with { Country = country } };
                data = data with { Nodes = data.Nodes.SetItem(node.Name, node) };
            }

            data = data with { Vpn = data.Vpn with { Text = PresetTemplates.Reality([], Options, 443), Names = [FuzzFleet.Self.Domain] } };
            return change?.Invoke(data) ?? data;
        });
        return voter.Subscribe(query with { Token = FuzzFleet.Token })!;
    }
}
