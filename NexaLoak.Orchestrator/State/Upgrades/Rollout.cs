using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Upgrades;

/// <summary>A package on its way to all servers. While there is one, nothing begins that the version before would not understand: the way back is open.</summary>
internal sealed record Rollout
{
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
    };
}
