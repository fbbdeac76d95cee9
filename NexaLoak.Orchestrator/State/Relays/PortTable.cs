namespace NexaLoak.Orchestrator.Fleet.Relays;

/// <summary>Gives the relays of an entry their ports: a pure function, so no port is ever given twice, however many ask at the same time.</summary>
internal static class PortTable
{
    /// <summary>The first port that is given.</summary>
    public const int First = 20_000;

    /// <summary>The last one.</summary>
    public const int Last = 29_999;

    /// <summary>Free ports of an entry, those at the wish and behind it first; fewer than wanted when there are no more.</summary>
    /// <param name="relays">All relays.</param>
    /// <param name="entry">Name of the entry.</param>
    /// <param name="wish">The port to begin with; any other number for the first.</param>
    /// <param name="count">How many are wanted.</param>
    public static IReadOnlyList<int> Free(FleetRelays relays, string entry, int wish, int count)
    {
        HashSet<int> taken = [.. relays.Relays.Values.Where(relay => relay.Entry == entry).SelectMany(relay => relay.EntryPorts)];
        int start = wish is >= First and <= Last ? wish : First;
        return [.. Enumerable.Range(start, Last - start + 1).Concat(Enumerable.Range(First, start - First)).Where(port => !taken.Contains(port)).Take(count)];
    }
}
