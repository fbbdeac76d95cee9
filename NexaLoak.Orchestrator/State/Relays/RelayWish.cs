using System.Collections.Immutable;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Relays;

/// <summary>How a server wants to be reached through others.</summary>
/// <param name="Through">Address of the server that it prefers as its entry; empty for any.</param>
/// <param name="Ports">Its ports that are to be reached besides that of its VPN service.</param>
internal sealed record RelayWish(string Through, ImmutableArray<int> Ports)
{
    /// <summary>Of a server that has said nothing.</summary>
    public static RelayWish None { get; } = new("", []);

    /// <summary>Whether the fleet takes it.</summary>
    public bool IsValid => Ports.Length <= FleetLimits.RelayedPorts && Ports.All(port => port > 0 && FleetRules.IsPort((uint)port));

    /// <summary>The same with another entry, unless that is empty, and with more ports and fewer.</summary>
    public RelayWish Change(string through, IEnumerable<int> more, IEnumerable<int> fewer) => new(through.Length > 0 ? through : Through, [.. Ports.Union(more).Except(fewer)]);

    /// <summary>Whether it says the same.</summary>
    public bool IsSameAs(RelayWish other) => Through == other.Through && Ports.SequenceEqual(other.Ports);

    /// <summary>What a snapshot holds of it.</summary>
    public SeekRelays ToRecord() => new() { Through = Through, Ports = { Ports.Select(port => (uint)port) } };

    /// <summary>What a server says.</summary>
    public static RelayWish From(SeekRelays wish) => new(wish.Through, [.. wish.Ports.Select(port => (int)port)]);
}
