using System.Net;
using NexaLoak.Orchestrator.Fleet;

namespace NexaLoak.Orchestrator.Features.Subscriptions.Quality;

/// <summary>Tells users' addresses from those of the fleet, whose servers check each other and forward users.</summary>
internal static class ClientAddresses
{
    public static bool IsClient(FleetData fleet, IPAddress address) =>
        !IPAddress.IsLoopback(address)
        && address.ToString() is var text
        && fleet.NodeByAddress(text) is null
        && !fleet.Ipv6.ContainsValue(text)
        && !fleet.Bans.Spares.Values.Any(spare => spare.MainAddress == text)
        && !fleet.Relays.Relays.Values.Any(relay => relay.EntryAddress == text);
}
