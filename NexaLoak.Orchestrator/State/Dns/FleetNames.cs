using System.Collections.Immutable;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Dns;

/// <summary>The names that the fleet serves, and what the leader found there beside the fleet's own records.</summary>
internal sealed record FleetNames
{
    /// <summary>Before the first one.</summary>
    public static FleetNames None { get; } = new();

    /// <summary>The name that new URLs and links should have. Empty until the fleet has activated <see cref="SetName"/>.</summary>
    public string Primary { get; init; } = "";

    /// <summary>For each served name that was the main one: until when. Users from before that time hold it.</summary>
    public ImmutableSortedDictionary<string, long> Former { get; init; } = ImmutableSortedDictionary.Create<string, long>(StringComparer.Ordinal);

    /// <summary>The names that were retired, oldest first. A configuration file that still has one does not bring it back.</summary>
    public ImmutableList<string> Retired { get; init; } = [];

    /// <summary>When a name was last added or made the primary one.</summary>
    public long ChangedUnixMs { get; init; }

    /// <summary>All names that have the fleet's records.</summary>
    public ImmutableSortedSet<string> Served { get; init; } = ImmutableSortedSet.Create<string>(StringComparer.Ordinal);

    /// <summary>Names that an operator gave up, and that may still hold records of this cluster.</summary>
    public ImmutableSortedSet<string> Retiring { get; init; } = ImmutableSortedSet.Create<string>(StringComparer.Ordinal);

    /// <summary>The name that each node is configured with, by name of the node.</summary>
    public ImmutableSortedDictionary<string, string> Configured { get; init; } =
        ImmutableSortedDictionary.Create<string, string>(StringComparer.Ordinal);

    /// <summary>The served name that leads to the servers through the DNS provider's own network; empty for none.</summary>
    public string Proxied { get; init; } = "";

    /// <summary>The served name that leads only to voters, which have a certificate of their own for it; empty for none.</summary>
    public string Admin { get; init; } = "";

    /// <summary>Records of others that name servers of the fleet.</summary>
    public ImmutableList<FoundRecord> Found { get; init; } = [];

    /// <summary>Why the domain does not show a server as it should, in words, by address.</summary>
    public ImmutableSortedDictionary<string, string> Notes { get; init; } = ImmutableSortedDictionary.Create<string, string>(StringComparer.Ordinal);

    /// <summary>True for a name that is served or being retired.</summary>
    public bool IsKnown(string name) => Served.Contains(name) || Retiring.Contains(name);

    /// <summary>The same with a name given up: its records are still there.</summary>
    public FleetNames Retire(string name) => this with
    {
        Served = Served.Remove(name),
        Retiring = Retiring.Add(name),
        Proxied = Proxied == name ? "" : Proxied,
        Admin = Admin == name ? "" : Admin,
    };

    /// <summary>What a snapshot holds of it; <c>null</c> before the first name.</summary>
    public NamesRecord? ToRecord()
    {
        if (Primary.Length == 0 && Served.IsEmpty && Retiring.IsEmpty && Configured.IsEmpty && Found.IsEmpty && Notes.IsEmpty)
        {
            return null;
        }

        var record = new NamesRecord { Proxied = Proxied, Admin = Admin, Primary = Primary, ChangedUnixMs = ChangedUnixMs };
        record.Former.AddRange(Former.Select(entry => new FormerName { Name = entry.Key, UntilUnixMs = entry.Value }));
        record.Retired.AddRange(Retired);
        record.Served.AddRange(Served);
        record.Retiring.AddRange(Retiring);
        record.Configured.AddRange(Configured.Select(entry => new ConfiguredName { Node = entry.Key, Name = entry.Value }));
        record.Found.AddRange(Found.Select(found => found.ToRecord()));
        record.Notes.AddRange(Notes.Select(note => new AddressNote { Address = note.Key, Text = note.Value }));
        return record;
    }

    /// <summary>The names that <see cref="ToRecord"/> was called on.</summary>
    public static FleetNames From(NamesRecord? record) => record is null ? None : new FleetNames
    {
        Proxied = record.Proxied,
        Admin = record.Admin,
        Primary = record.Primary,
        Former = None.Former.AddRange(record.Former.Select(entry => KeyValuePair.Create(entry.Name, entry.UntilUnixMs))),
        Retired = [.. record.Retired],
        ChangedUnixMs = record.ChangedUnixMs,
        Served = None.Served.Union(record.Served),
        Retiring = None.Retiring.Union(record.Retiring),
        Configured = None.Configured.AddRange(record.Configured.Select(entry => KeyValuePair.Create(entry.Node, entry.Name))),
        Found = [.. record.Found.Select(FoundRecord.From)],
        Notes = None.Notes.AddRange(record.Notes.Select(note => KeyValuePair.Create(note.Address, note.Text))),
    };
}
