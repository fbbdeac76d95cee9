using System.Collections.Immutable;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Bans;

/// <summary>Somebody who looks at the servers from a network where users are. Times are milliseconds since 1970-01-01 UTC.</summary>
internal sealed record Observer
{
    /// <summary>The kind of those who run an agent.</summary>
    public const string Probe = "probe";

    /// <summary>The kind of the servers' own users.</summary>
    public const string Connections = "connections";

    /// <summary>The kind of Globalping's probes.</summary>
    public const string Globalping = "globalping";

    /// <summary>The kind of URLs that the operator has marked as their own.</summary>
    public const string OwnUrl = "own-url";

    // An observer may miss some rounds, for example until its quota resets.
    private const long FreshMs = TimeSpan.MillisecondsPerHour;

    /// <summary>What kind of observer it is.</summary>
    public string Source { get; init; } = "";

    /// <summary>The network that it looks from.</summary>
    public string Network { get; init; } = "";

    /// <summary>The network's country; empty when that is not known.</summary>
    public string Country { get; init; } = "";

    /// <summary>Its last round.</summary>
    public ulong Round { get; init; }

    /// <summary>When that was told.</summary>
    public long SeenUnixMs { get; init; }

    /// <summary>Since when it does not reach the outside world, so that no server is to blame; 0 while it does.</summary>
    public long BlindSinceUnixMs { get; init; }

    /// <summary>Whether the control targets have failed too since then.</summary>
    public bool IsShutDown { get; init; }

    /// <summary>Whether a control target answered when it last reached the outside world.</summary>
    public bool HasReachedControl { get; init; }

    /// <summary>Whether all control targets failed while servers answered. Their failure then shows no shutdown.</summary>
    public bool AreControlsBlocked { get; init; }

    /// <summary>What a probe found in its last round besides blocks; <c>null</c> for nothing.</summary>
    public ProbeWarnings? Warnings { get; init; }

    /// <summary>The interval of a probe or a shared service; 0 if it has not reported one.</summary>
    public uint EverySeconds { get; init; }

    /// <summary>How it reaches the servers, by name.</summary>
    public ImmutableSortedDictionary<string, Reach> Servers { get; init; } = ImmutableSortedDictionary.Create<string, Reach>(StringComparer.Ordinal);

    /// <summary>Whether it has reported lately.</summary>
    public bool IsFresh(long nowUnixMs) => nowUnixMs - SeenUnixMs <= FreshMs + (EverySeconds * TimeSpan.MillisecondsPerSecond);

    /// <summary>Its results for a server's current address; <c>null</c> without any.</summary>
    public Reach? Of(FleetNode node) =>
        Servers.GetValueOrDefault(node.Name) is { IsKnown: true } reach && reach.Address == node.Address ? reach : null;

    /// <summary>Whether an operator's document names it. Names that a source has made of its own begin with that source's.</summary>
    public bool IsNamed(string name, IEnumerable<string> sources) =>
        Source is Probe or Connections || sources.Any(source => IsFrom(name, source));

    /// <summary>Whether a source of an operator's document made it.</summary>
    public bool IsFrom(string name, string source) =>
        Source is not (Probe or Connections) && (name == source || name.StartsWith($"{source}/", StringComparison.Ordinal));

    /// <summary>What people read of where it looks from.</summary>
    public string Place => Country.Length == 0 || Country == Network ? Network : $"{Network} ({Country})";

    /// <summary>What a snapshot holds of it.</summary>
    public ObserverRecord ToRecord(string name)
    {
        var record = new ObserverRecord
        {
            Name = name,
            Source = Source,
            Network = Network,
            Country = Country,
            Round = Round,
            SeenUnixMs = SeenUnixMs,
            BlindSinceUnixMs = BlindSinceUnixMs,
            IsShutDown = IsShutDown,
            HasReachedControl = HasReachedControl,
            EverySeconds = EverySeconds,
            AreControlsBlocked = AreControlsBlocked,
            Warnings = Warnings,
        };
        record.Servers.AddRange(Servers.Select(server => server.Value.ToRecord(server.Key)));
        return record;
    }

    /// <summary>What <see cref="ToRecord"/> was called on.</summary>
    public static Observer From(ObserverRecord record) => new()
    {
        Source = record.Source,
        Network = record.Network,
        Country = record.Country,
        Round = record.Round,
        SeenUnixMs = record.SeenUnixMs,
        BlindSinceUnixMs = record.BlindSinceUnixMs,
        IsShutDown = record.IsShutDown,
        HasReachedControl = record.HasReachedControl,
        EverySeconds = record.EverySeconds,
        AreControlsBlocked = record.AreControlsBlocked,
        Warnings = record.Warnings,
        Servers = ImmutableSortedDictionary.Create<string, Reach>(StringComparer.Ordinal)
            .AddRange(record.Servers.Select(server => KeyValuePair.Create(server.Node, Reach.From(server)))),
    };
}
