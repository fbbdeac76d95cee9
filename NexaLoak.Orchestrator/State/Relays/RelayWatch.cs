namespace NexaLoak.Orchestrator.Fleet.Relays;

/// <summary>Chooses the server that tests a relay path.</summary>
internal static class RelayWatch
{
    /// <summary>A voter outside the path, which sees what users see. Without one, the end whose connection passes both.</summary>
    public static string WatcherOf(FleetData fleet, Relay relay)
    {
        string[] able = [.. fleet.Nodes.Values.Where(node => fleet.Membership.Votes(node) && !fleet.Server(node).IsDisconnected)
            .Select(node => node.Name)];
        string[] third = [.. able.Where(name => name != relay.Entry && name != relay.Exit)];
        return third.Length > 0 ? third[relay.Number % (ulong)third.Length] : relay.IsReverse ? relay.Entry : relay.Exit;
    }

    /// <summary>Whether a server must test a path, by its own state. That of an exit node lists no voters.</summary>
    public static bool IsAssigned(FleetData fleet, Relay relay, string server) =>
        fleet.Membership.Voters.IsEmpty ? relay.IsTestedByExit : WatcherOf(fleet, relay) == server;

    /// <summary>An exit node's part of the relays, in which those that it must test are marked.</summary>
    public static FleetRelays ToExitNode(FleetData fleet, string server)
    {
        FleetRelays own = fleet.Relays.Of(server);
        IEnumerable<KeyValuePair<ulong, Relay>> tested =
            from relay in own.Relays.Values
            where relay.Exit == server && WatcherOf(fleet, relay) == server
            select KeyValuePair.Create(relay.Number, relay with { IsTestedByExit = true });
        return own with { Relays = own.Relays.SetItems(tested) };
    }
}
