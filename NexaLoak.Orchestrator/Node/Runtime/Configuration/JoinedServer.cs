using System.Net;
using System.Text.Json.Nodes;

namespace NexaLoak.Orchestrator.Configuration;

/// <summary>A server that a fleet has taken in: what its configuration is written from.</summary>
internal sealed record JoinedServer
{
    /// <summary>Its name.</summary>
    public required string Name { get; init; }

    /// <summary>Its Raft id, for the case that it comes to vote.</summary>
    public required ulong RaftId { get; init; }

    /// <summary>The address that the fleet saw it at.</summary>
    public required IPAddress Address { get; init; }

    /// <summary>Its IPv6 address; empty for none.</summary>
    public string Ipv6 { get; init; } = "";

    /// <summary>What it has in common with the others, the voters included.</summary>
    public required JsonObject Shared { get; init; }

    /// <summary>Where it stands.</summary>
    public string Country { get; init; } = "";

    /// <summary>Who rents it out.</summary>
    public string Provider { get; init; } = "";

    /// <summary>Its private key, in PEM.</summary>
    public required string Key { get; init; }

    /// <summary>Certificates of the cluster's authority, in PEM.</summary>
    public required string Authority { get; init; }

    /// <summary>Its data folder; relative to the folder of its configuration, or absolute.</summary>
    public required string DataDirectory { get; init; }

    /// <summary>Whether the address is one of the machine's own. Behind a provider's translation of addresses it is not.</summary>
    public required bool HasAddress { get; init; }
}
