using System.Collections.Immutable;
using Google.Protobuf;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Relays;

/// <summary>A way to a server, the exit, through another one, the entry.</summary>
internal sealed record Relay
{
    /// <summary>Its number; no other relay ever has it.</summary>
    public required ulong Number { get; init; }

    /// <summary>Name of the server that users reach.</summary>
    public required string Entry { get; init; }

    /// <summary>Name of the server that they are led to.</summary>
    public required string Exit { get; init; }

    /// <summary>Where the entry was when the relay was made.</summary>
    public required string EntryAddress { get; init; }

    /// <summary>Where the exit was.</summary>
    public required string ExitAddress { get; init; }

    /// <summary>Whether the exit connects to the entry, since nobody can connect to the exit.</summary>
    public bool IsReverse { get; init; }

    /// <summary>The ports that lead there; that of the VPN service first.</summary>
    public required ImmutableArray<RelayPort> Ports { get; init; }

    /// <summary>The port of the entry that the exit connects to; 0 when it does not.</summary>
    public int JoinPort { get; init; }

    /// <summary>What both ends make their keys of.</summary>
    public required ByteString Secret { get; init; }

    /// <summary>Whether anybody gets through.</summary>
    public RelayState State { get; init; }

    /// <summary>Why nobody does, for people; else empty.</summary>
    public string Trouble { get; init; } = "";

    /// <summary>Since when it is so, in milliseconds since 1970-01-01 UTC.</summary>
    public required long SinceUnixMs { get; init; }

    /// <summary>Whether the exit node must test it. Only that node's part of the state says so: it does not know who votes.</summary>
    public bool IsTestedByExit { get; init; }

    /// <summary>All ports that it has on the entry.</summary>
    public IEnumerable<int> EntryPorts => Ports.Select(port => port.Public).Concat(JoinPort == 0 ? [] : [JoinPort]);

    /// <summary>The port of the entry that leads to one of the exit's; <c>null</c> for none.</summary>
    public int? Towards(int target) => Ports.Where(port => port.Target == target).Select(port => (int?)port.Public).FirstOrDefault();

    /// <summary>What a snapshot holds of it.</summary>
    public RelayRecord ToRecord() => new()
    {
        Number = Number,
        Entry = Entry,
        Exit = Exit,
        EntryAddress = EntryAddress,
        ExitAddress = ExitAddress,
        IsReverse = IsReverse,
        Ports = { Ports.Select(port => new RelayPortRecord { Target = (uint)port.Target, Public = (uint)port.Public }) },
        JoinPort = (uint)JoinPort,
        Secret = Secret,
        State = State,
        Trouble = Trouble,
        SinceUnixMs = SinceUnixMs,
        IsTestedByExit = IsTestedByExit,
    };

    /// <summary>What <see cref="ToRecord"/> was called on.</summary>
    public static Relay From(RelayRecord record) => new()
    {
        Number = record.Number,
        Entry = record.Entry,
        Exit = record.Exit,
        EntryAddress = record.EntryAddress,
        ExitAddress = record.ExitAddress,
        IsReverse = record.IsReverse,
        Ports = [.. record.Ports.Select(port => new RelayPort((int)port.Target, (int)port.Public))],
        JoinPort = (int)record.JoinPort,
        Secret = record.Secret,
        State = record.State,
        Trouble = record.Trouble,
        SinceUnixMs = record.SinceUnixMs,
        IsTestedByExit = record.IsTestedByExit,
    };
}
