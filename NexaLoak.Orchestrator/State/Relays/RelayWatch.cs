namespace NexaLoak.Orchestrator.Fleet.Relays;

/// <summary>Says who tries a relay: one of the servers that vote, and a third one where there is any, for it sees what users see.</summary>
internal static class RelayWatch
{
    /// <summary>The server's name; <c>null</c> when nobody can tell.</summary>
    public static string? WatcherOf(FleetData fleet, Relay relay)
    {
        string[] able = [.. fleet.Nodes.Values.Where(node => fleet.Membership.Votes(node) && !fleet.Server(node).IsDisconnected)
            .Select(node => node.Name)];
        string[] third = [.. able.Where(name => name != relay.Entry && name != relay.Exit)];

        // Else the end whose own connection takes the whole way: the exit's goes out to the entry and comes back, and where the exit has joined, the entry's goes through it.
        return third.Length > 0 ? third[relay.Number % (ulong)third.Length] : able.FirstOrDefault(name => name == (relay.IsReverse ? relay.Entry : relay.Exit));
    }
}
