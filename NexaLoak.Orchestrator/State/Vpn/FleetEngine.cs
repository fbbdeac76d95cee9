using System.Collections.Immutable;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Vpn;

/// <summary>Which version of the engine the VPN services run by. Another one that is installed somewhere is tried on one server before the others take it.</summary>
internal sealed record FleetEngine
{
    /// <summary>Before the first one.</summary>
    public static FleetEngine None { get; } = new();

    /// <summary>The version, such as "V2Ray 4.34.0"; empty while there is none.</summary>
    public string Name { get; init; } = "";

    /// <summary>The version that is tried; empty for none.</summary>
    public string Tried { get; init; } = "";

    /// <summary>The server that tries it.</summary>
    public string Server { get; init; } = "";

    /// <summary>Since when all that is so, in milliseconds since 1970-01-01 UTC.</summary>
    public long SinceUnixMs { get; init; }

    /// <summary>Versions that are not tried any more: they failed, or the fleet has gone on from them.</summary>
    public ImmutableSortedSet<string> Past { get; init; } = ImmutableSortedSet.Create<string>(StringComparer.Ordinal);

    /// <summary>Why the last trial failed; empty when it did not.</summary>
    public string Failure { get; init; } = "";

    /// <summary>Which version is installed on the servers, by name of the server.</summary>
    public ImmutableSortedDictionary<string, string> Offers { get; init; } = ImmutableSortedDictionary.Create<string, string>(StringComparer.Ordinal);

    /// <summary>The version for one server.</summary>
    public string On(string server) => server == Server ? Tried : Name;

    /// <summary>What a snapshot holds of it; <c>null</c> for <see cref="None"/>.</summary>
    public EngineRecord? ToRecord() => Name.Length == 0 && Offers.IsEmpty ? null : new EngineRecord
    {
        Name = Name,
        Tried = Tried,
        Server = Server,
        SinceUnixMs = SinceUnixMs,
        Past = { Past },
        Failure = Failure,
        Offers = { Offers.Select(offer => new EngineOffer { Node = offer.Key, Name = offer.Value }) },
    };

    /// <summary>What <see cref="ToRecord"/> was called on.</summary>
    public static FleetEngine From(EngineRecord? record) => record is null ? None : new FleetEngine
    {
        Name = record.Name,
        Tried = record.Tried,
        Server = record.Server,
        SinceUnixMs = record.SinceUnixMs,
        Past = None.Past.Union(record.Past),
        Failure = record.Failure,
        Offers = None.Offers.AddRange(record.Offers.Select(offer => KeyValuePair.Create(offer.Node, offer.Name))),
    };
}
