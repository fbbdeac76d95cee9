using System.Collections.Immutable;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Containment;

/// <summary>The settings and the history of leak containment. Suspicion is not stored: <see cref="Cohorts"/> derives it.</summary>
internal sealed record FleetContainment
{
    /// <summary>While the mode is off.</summary>
    public static FleetContainment None { get; } = new();

    /// <summary>Grows with every change; 0 while the mode is off.</summary>
    public ulong Version { get; init; }

    /// <summary>Whether the mode is on.</summary>
    public bool IsOn => Version > 0;

    /// <summary>How many banned addresses may be replaced within 24 hours.</summary>
    public uint AddressesPerDay { get; init; } = 12;

    /// <summary>How many users a server may be given, where a user with two servers counts half at each; 0 for any number.</summary>
    public uint UsersPerServer { get; init; }

    /// <summary>Whether the operator accepts that private servers use the fleet's domain and certificate.</summary>
    public bool AllowsDomain { get; init; }

    /// <summary>The current and recent private addresses that users were given.</summary>
    public ImmutableSortedDictionary<string, GivenAddress> Addresses { get; init; } =
        ImmutableSortedDictionary.Create<string, GivenAddress>(StringComparer.Ordinal);

    /// <summary>By user number.</summary>
    public ImmutableSortedDictionary<ulong, Ruling> Rulings { get; init; } = ImmutableSortedDictionary<ulong, Ruling>.Empty;

    /// <summary>The private server of the quarantined users; empty while there are none.</summary>
    public string QuarantineServer { get; init; } = "";

    /// <summary>The servers that are public even as exit nodes. <see cref="PublicServerChoice"/> chooses them.</summary>
    public ImmutableSortedSet<string> PublicServers { get; init; } = ImmutableSortedSet.Create<string>(StringComparer.Ordinal);

    /// <summary>How many users outside quarantine have no working address.</summary>
    public uint WaitingUsers { get; init; }

    /// <summary>How many users are in quarantine.</summary>
    public int QuarantinedUsers => Rulings.Values.Count(ruling => ruling.IsQuarantine);

    /// <summary>The history of an address, which may be empty.</summary>
    public GivenAddress At(string address) => Addresses.GetValueOrDefault(address, GivenAddress.Unused);

    /// <summary>The state with further grants and ends.</summary>
    public FleetContainment With(IEnumerable<GivenAddressRecord> changes) =>
        this with
        {
            Addresses = changes.Aggregate(Addresses, (all, change) =>
                all.SetItem(change.Address, all.GetValueOrDefault(change.Address, GivenAddress.Unused).With(change))
            ),
        };

    /// <summary>The state with rulings set or removed.</summary>
    public FleetContainment With(IEnumerable<RulingRecord> changes) =>
        this with
        {
            Rulings = changes.Aggregate(Rulings, (all, one) =>
                one.Kind == RulingKind.None ? all.Remove(one.User) : all.SetItem(one.User, new Ruling(one.Kind, one.SinceUnixMs))
            ),
        };

    /// <summary>What a snapshot holds of it; <c>null</c> while the mode is off.</summary>
    public ContainmentRecord? ToRecord() =>
        !IsOn
            ? null
            : new ContainmentRecord
            {
                Version = Version,
                AddressesPerDay = AddressesPerDay,
                UsersPerServer = UsersPerServer,
                AllowsDomain = AllowsDomain,
                Addresses = { Addresses.Select(one => one.Value.ToRecord(one.Key)) },
                Rulings =
                {
                    Rulings.Select(one => new RulingRecord
                    {
                        User = one.Key,
                        Kind = one.Value.Kind,
                        SinceUnixMs = one.Value.SinceUnixMs,
                    }),
                },
                QuarantineServer = QuarantineServer,
                PublicServers = { PublicServers },
                WaitingUsers = WaitingUsers,
            };

    /// <summary>What <see cref="ToRecord"/> was called on.</summary>
    public static FleetContainment From(ContainmentRecord? record) =>
        record is null
            ? None
            : None.With(record.Addresses).With(record.Rulings) with
            {
                Version = record.Version,
                AddressesPerDay = record.AddressesPerDay,
                UsersPerServer = record.UsersPerServer,
                AllowsDomain = record.AllowsDomain,
                QuarantineServer = record.QuarantineServer,
                PublicServers = None.PublicServers.Union(record.PublicServers),
                WaitingUsers = record.WaitingUsers,
            };
}
