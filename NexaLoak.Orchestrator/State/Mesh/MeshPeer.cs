using Google.Protobuf;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Mesh;

/// <summary>What a server needs to know of another one for a link to it.</summary>
internal sealed record MeshPeer
{
    /// <summary>Its Raft id, of which its addresses in the mesh are made.</summary>
    public required ulong RaftId { get; init; }

    /// <summary>Its name.</summary>
    public required string Name { get; init; }

    /// <summary>Its public IPv4 address.</summary>
    public required string Address { get; init; }

    /// <summary>Its IPv6 address; empty for none.</summary>
    public required string Ipv6 { get; init; }

    /// <summary>Where its packets come from over IPv4, as voters see it: only of one behind a router that lets nobody in, and empty before one has seen any.</summary>
    public required string Endpoint { get; init; }

    /// <summary>The same over IPv6.</summary>
    public required string Ipv6Endpoint { get; init; }

    /// <summary>Its address in the network behind its router, for a server behind the same one; empty for all others.</summary>
    public required string LocalAddress { get; init; }

    /// <summary>Whether nobody reaches it who has not heard from it before.</summary>
    public bool IsBehindNat => Address == PrivateAddress.Of(RaftId);

    /// <summary>Public key of its end of all links.</summary>
    public required ByteString Key { get; init; }

    /// <summary>What only the two of them know.</summary>
    public required ByteString SharedKey { get; init; }

    /// <summary>Whether it votes.</summary>
    public required bool Votes { get; init; }

    /// <summary>What an extract holds of it.</summary>
    public MeshPeerRecord ToRecord() => new()
    {
        RaftId = RaftId, Name = Name, Address = Address, Ipv6 = Ipv6, Endpoint = Endpoint, Ipv6Endpoint = Ipv6Endpoint, LocalAddress = LocalAddress, Key = Key, SharedKey = SharedKey, Votes = Votes,
    };

    /// <summary>What <see cref="ToRecord"/> was called on.</summary>
    public static MeshPeer From(MeshPeerRecord record) => new()
    {
        RaftId = record.RaftId, Name = record.Name, Address = record.Address, Ipv6 = record.Ipv6, Endpoint = record.Endpoint, Ipv6Endpoint = record.Ipv6Endpoint,
        LocalAddress = record.LocalAddress, Key = record.Key, SharedKey = record.SharedKey, Votes = record.Votes,
    };
}
