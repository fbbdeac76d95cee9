namespace Raft.Core.Node.Identity;

/// <summary>What a node makes of the identity in a peer's message.</summary>
internal enum IdentityVerdict
{
    Accepted,

    /// <summary>The peer lost data. It may catch up and make calls, but neither vote nor lead.</summary>
    Rejoining,

    /// <summary>The two nodes must exchange rosters first.</summary>
    Unverified,

    /// <summary>The peer has a different history.</summary>
    Foreign,
}
