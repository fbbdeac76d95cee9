using System.Collections.Immutable;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Relays;

/// <summary>Which servers are reached through which others.</summary>
internal sealed record FleetRelays
{
    /// <summary>Before anybody leads others' users on.</summary>
    public static FleetRelays None { get; } = new();

    /// <summary>Names of the servers that lead others' users on.</summary>
    public ImmutableSortedSet<string> Entries { get; init; } = ImmutableSortedSet.Create<string>(StringComparer.Ordinal);

    /// <summary>What servers want that can't be reached from outside, by name.</summary>
    public ImmutableSortedDictionary<string, RelayWish> Wishes { get; init; } = ImmutableSortedDictionary.Create<string, RelayWish>(StringComparer.Ordinal);

    /// <summary>The relays by number.</summary>
    public ImmutableSortedDictionary<ulong, Relay> Relays { get; init; } = ImmutableSortedDictionary<ulong, Relay>.Empty;

    /// <summary>How many there ever were.</summary>
    public ulong Made { get; init; }

    /// <summary>The relays to a server.</summary>
    public IEnumerable<Relay> To(string exit) => Relays.Values.Where(relay => relay.Exit == exit);

    /// <summary>Those of them by which users get there now.</summary>
    public IEnumerable<Relay> OpenTo(FleetNode exit) => To(exit.Name).Where(relay => relay.State == RelayState.Open && relay.ExitAddress == exit.Address);

    /// <summary>The same without a server that has left.</summary>
    public FleetRelays Without(string server) => this with
    {
        Entries = Entries.Remove(server),
        Wishes = Wishes.Remove(server),
        Relays = Relays.RemoveRange(Relays.Values.Where(relay => relay.Entry == server || relay.Exit == server).Select(relay => relay.Number)),
    };

    /// <summary>What a server has to know that does not vote: the relays that it is a part of.</summary>
    public FleetRelays Of(string server) => None with
    {
        Wishes = None.Wishes.AddRange(Wishes.Where(wish => wish.Key == server)),
        Relays = None.Relays.AddRange(Relays.Where(relay => relay.Value.Entry == server || relay.Value.Exit == server)),
    };

    /// <summary>What a snapshot holds of it; <c>null</c> for <see cref="None"/>.</summary>
    public RelaysRecord? ToRecord() => Entries.IsEmpty && Wishes.IsEmpty && Relays.IsEmpty && Made == 0 ? null : new RelaysRecord
    {
        Entries = { Entries },
        Wishes = { Wishes.Select(wish => new RelayWishRecord { Node = wish.Key, Wish = wish.Value.ToRecord() }) },
        Relays = { Relays.Values.Select(relay => relay.ToRecord()) },
        Made = Made,
    };

    /// <summary>What <see cref="ToRecord"/> was called on.</summary>
    public static FleetRelays From(RelaysRecord? record) => record is null ? None : new FleetRelays
    {
        Entries = None.Entries.Union(record.Entries),
        Wishes = None.Wishes.AddRange(record.Wishes.Select(wish => KeyValuePair.Create(wish.Node, RelayWish.From(wish.Wish)))),
        Relays = None.Relays.AddRange(record.Relays.Select(relay => KeyValuePair.Create(relay.Number, Relay.From(relay)))),
        Made = record.Made,
    };
}
