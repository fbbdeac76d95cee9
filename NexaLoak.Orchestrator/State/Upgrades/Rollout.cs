using System.Globalization;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Upgrades;

/// <summary>A package on its way to all servers. While there is one, nothing begins that the version before would not understand: the way back is open.</summary>
internal sealed record Rollout
{
    /// <summary>What messages call this kind of change.</summary>
    public const string Change = "the upgrade";

    /// <summary>The longest time from one turn to the next. It covers 100 MiB over a slow line, the trial and a rollback.</summary>
    public static readonly TimeSpan TurnLimit = TimeSpan.FromMinutes(20);

    /// <summary>SHA-256 of the package, in hexadecimal digits.</summary>
    public required string Hash { get; init; }

    /// <summary>Its version.</summary>
    public required string Version { get; init; }

    /// <summary>The processors that it is for, as Debian calls them.</summary>
    public required string Architecture { get; init; }

    /// <summary>Name of the user who wants it.</summary>
    public string Author { get; init; } = "";

    /// <summary>When it was begun, in milliseconds since 1970-01-01 UTC.</summary>
    public long BegunUnixMs { get; init; }

    /// <summary>How far it is.</summary>
    public RolloutState State { get; init; } = RolloutState.Running;

    /// <summary>The server whose turn it is; empty before the first.</summary>
    public string Current { get; init; } = "";

    /// <summary>Since when it is.</summary>
    public long CurrentUnixMs { get; init; }

    /// <summary>Why it has stopped; empty when it has not.</summary>
    public string Failure { get; init; } = "";

    /// <summary>The upgrade that this one has replaced during a server's turn, until the first turn of this one.</summary>
    public Rollout? Replaced { get; init; }

    /// <summary>Distinguishes attempts with the same package. Servers store it across versions.</summary>
    public string Id => FormattableString.Invariant($"{Hash} {BegunUnixMs}");

    /// <summary>
    /// When the latest turn began. No turn begins during a new outage of an upgraded server, so this time separates old outages from new
    /// ones for all of those servers.
    /// </summary>
    public long TurnUnixMs => CurrentUnixMs > 0 ? CurrentUnixMs : BegunUnixMs;

    /// <summary>When the rollout with this <see cref="Id"/> began.</summary>
    public static long StartOf(string id) => long.Parse(id.Split(' ')[^1], CultureInfo.InvariantCulture);

    /// <summary>Whether a server has the package, or is installing it.</summary>
    public bool HasReached(FleetNode node) => node.Name == Current || node.Profile.Package == Hash;

    /// <summary>What an exit node needs for its installation and its trial. It names no other server.</summary>
    public Rollout For(string server) =>
        this with { Current = Current == server ? server : "", Author = "", Failure = "", Replaced = null };

    /// <summary>Whether a server has the package, or can't have it.</summary>
    public bool IsSettled(FleetNode node) => node.Profile.Package == Hash || (node.Profile.Architecture.Length > 0 && node.Profile.Architecture != Architecture);

    /// <summary>What a snapshot holds of it.</summary>
    public RolloutRecord ToRecord() => new()
    {
        Hash = Hash,
        Version = Version,
        Architecture = Architecture,
        Author = Author,
        BegunUnixMs = BegunUnixMs,
        State = State,
        Current = Current,
        CurrentUnixMs = CurrentUnixMs,
        Failure = Failure,
        Replaced = Replaced?.ToRecord(),
    };

    /// <summary>The rollout that <see cref="ToRecord"/> was called on.</summary>
    public static Rollout? From(RolloutRecord? record) => record is null ? null : new Rollout
    {
        Hash = record.Hash,
        Version = record.Version,
        Architecture = record.Architecture,
        Author = record.Author,
        BegunUnixMs = record.BegunUnixMs,
        State = record.State,
        Current = record.Current,
        CurrentUnixMs = record.CurrentUnixMs,
        Failure = record.Failure,
        Replaced = From(record.Replaced),
    };
}
