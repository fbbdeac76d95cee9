using System.Collections.Immutable;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Bans;

/// <summary>What is known of servers that a censor keeps from their users, and from whom.</summary>
internal sealed record FleetBans
{
    /// <summary>Before anybody has looked.</summary>
    public static FleetBans None { get; } = new();

    /// <summary>Who looks at the servers, by name.</summary>
    public ImmutableSortedDictionary<string, Observer> Observers { get; init; } = ImmutableSortedDictionary.Create<string, Observer>(StringComparer.Ordinal);

    /// <summary>Servers that are banned or look so, by name.</summary>
    public ImmutableSortedDictionary<string, Ban> Bans { get; init; } = ImmutableSortedDictionary.Create<string, Ban>(StringComparer.Ordinal);

    /// <summary>How the servers' users fare, by name of the server.</summary>
    public ImmutableSortedDictionary<string, ServerUse> Uses { get; init; } = ImmutableSortedDictionary.Create<string, ServerUse>(StringComparer.Ordinal);

    /// <summary>Agents inside the countries of the users, by name.</summary>
    public ImmutableSortedDictionary<string, Probe> Probes { get; init; } = ImmutableSortedDictionary.Create<string, Probe>(StringComparer.Ordinal);

    /// <summary>The sources of the observer config that have a problem, by name.</summary>
    public ImmutableSortedDictionary<string, SourceStatus> Sources { get; init; } =
        ImmutableSortedDictionary.Create<string, SourceStatus>(StringComparer.Ordinal);

    /// <summary>The spare addresses of all servers, by address.</summary>
    public ImmutableSortedDictionary<string, SpareAddress> Spares { get; init; } =
        ImmutableSortedDictionary.Create<string, SpareAddress>(StringComparer.Ordinal);

    /// <summary>Path of the page that observers load from each server; empty before there is one.</summary>
    public string Page { get; init; } = "";

    /// <summary>The ban of a server at its present address, or <c>null</c>.</summary>
    public Ban? Of(FleetNode node) => Bans.GetValueOrDefault(node.Name) is { } ban && ban.Address == node.Address ? ban : null;

    /// <summary>The observers of a source in the config: one for each network that it tests from.</summary>
    public IEnumerable<Observer> ObserversOf(string source) =>
        Observers.Where(observer => observer.Value.IsFrom(observer.Key, source)).Select(observer => observer.Value);

    /// <summary>A server's spare addresses, without the one that it uses.</summary>
    public IEnumerable<SpareAddress> SparesOf(string server) =>
        Spares.Values.Where(spare => spare.Server == server && spare.State != SpareState.InUse);

    /// <summary>The address from which a server connects to others.</summary>
    public string MainAddressOf(FleetNode node) =>
        Spares.GetValueOrDefault(node.Address) is { State: SpareState.InUse } spare ? spare.MainAddress : node.Address;

    /// <summary>The same without some spare addresses.</summary>
    public FleetBans WithoutSpares(Func<SpareAddress, bool> isRemoved) =>
        this with { Spares = Spares.RemoveRange(Spares.Values.Where(isRemoved).Select(spare => spare.Address)) };

    /// <summary>Whether a server is to be out of the domain for a ban.</summary>
    public bool IsStanding(FleetNode node) => Of(node) is { State: BanState.Standing };

    /// <summary>Whether a server's ban rests on an observer.</summary>
    public bool IsAccusedBy(Observer observer, FleetNode node) =>
        Of(node) is { } ban && ban.Networks.Contains(observer.Network) && observer.Of(node) is { IsCut: true };

    /// <summary>The networks from which an observer does not reach a server, in ascending order.</summary>
    public IReadOnlyList<string> Accusers(FleetNode node) =>
    [
        .. Observers.Values.Where(observer => observer.Servers.GetValueOrDefault(node.Name) is { IsOpen: true } reach && reach.Address == node.Address)
            .Select(observer => observer.Network).Distinct().Order(StringComparer.Ordinal),
    ];

    /// <summary>
    /// What is in the way from a network to a server, by the observers there, or else by all in its country, or else by the server's users from there; unknown when nobody can tell.
    /// </summary>
    public ReachClass Between(string network, string country, FleetNode node)
    {
        Observer[] there = [.. Observers.Values.Where(observer => observer.Servers.GetValueOrDefault(node.Name) is { IsKnown: true } reach && reach.Address == node.Address)];
        Observer[] near = [.. there.Where(observer => observer.Network == network)];
        near = near.Length > 0 ? near : [.. there.Where(observer => country.Length > 0 && observer.Country == country)];
        if (near.Length > 0)
        {
            return near.Select(observer => observer.Servers[node.Name]).FirstOrDefault(reach => reach.IsCut || reach.IsOpen)?.Class ?? ReachClass.Ok;
        }

        return Served(node).Any(use => use.Network == network) ? ReachClass.Ok : ReachClass.Unknown;
    }

    /// <summary>The networks whose users get through to a server, by its own count of their connections.</summary>
    public IEnumerable<NetworkUse> Served(FleetNode node) => Uses.GetValueOrDefault(node.Name)?.ServedSince(
        Observers.Values.Max(observer => observer.Of(node) is { IsCut: true, BadRounds: > 0 } reach ? reach.SinceUnixMs : (long?)null)
        ?? Of(node)?.SinceUnixMs
        ?? 0) ?? [];

    /// <summary>The same without a server that has left the fleet.</summary>
    public FleetBans Without(string node) => this with
    {
        Bans = Bans.Remove(node),
        Uses = Uses.Remove(node),
        Observers = Observers.SetItems(Observers
            .Where(observer => observer.Value.Servers.ContainsKey(node))
            .Select(observer => KeyValuePair.Create(observer.Key, observer.Value with { Servers = observer.Value.Servers.Remove(node) }))),
    };

    /// <summary>What a snapshot holds of it; <c>null</c> for <see cref="None"/>.</summary>
    public BansRecord? ToRecord()
    {
        if (Observers.IsEmpty && Bans.IsEmpty && Uses.IsEmpty && Probes.IsEmpty && Sources.IsEmpty && Spares.IsEmpty && Page.Length == 0)
        {
            return null;
        }

        var record = new BansRecord { Page = Page };
        record.Observers.AddRange(Observers.Select(observer => observer.Value.ToRecord(observer.Key)));
        record.Bans.AddRange(Bans.Select(ban => ban.Value.ToRecord(ban.Key)));
        record.Probes.AddRange(Probes.Select(probe => probe.Value.ToRecord(probe.Key)));
        record.Uses.AddRange(Uses.Select(use => use.Value.ToRecord(use.Key)));
        record.Sources.AddRange(Sources.Select(source => source.Value.ToRecord(source.Key)));
        record.Spares.AddRange(Spares.Values.Select(spare => spare.ToRecord()));
        return record;
    }

    /// <summary>What <see cref="ToRecord"/> was called on.</summary>
    public static FleetBans From(BansRecord? record) => record is null ? None : new FleetBans
    {
        Observers = None.Observers.AddRange(record.Observers.Select(observer => KeyValuePair.Create(observer.Name, Observer.From(observer)))),
        Bans = None.Bans.AddRange(record.Bans.Select(ban => KeyValuePair.Create(ban.Node, Ban.From(ban)))),
        Uses = None.Uses.AddRange(record.Uses.Select(use => KeyValuePair.Create(use.Node, ServerUse.From(use)))),
        Probes = None.Probes.AddRange(record.Probes.Select(probe => KeyValuePair.Create(probe.Name, Probe.From(probe)))),
        Sources = None.Sources.AddRange(record.Sources.Select(source => KeyValuePair.Create(source.Source, SourceStatus.From(source)))),
        Spares = None.Spares.AddRange(record.Spares.Select(spare => KeyValuePair.Create(spare.Address, SpareAddress.From(spare)))),
        Page = record.Page,
    };
}
