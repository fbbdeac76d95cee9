namespace Raft.Core.Node.Identity;

/// <summary>What a node knows of one peer's identity.</summary>
internal sealed class PeerIdentity
{
    /// <summary>The bytes in its last message.</summary>
    public ReadOnlyMemory<byte> Bytes { get; set; }

    /// <summary>Those bytes decoded; <c>null</c> if it sent none.</summary>
    public IdentityRecord? Record { get; set; }

    public IdentityVerdict Verdict { get; set; }

    /// <summary>The <see cref="OwnIdentity.Version"/> that <see cref="Verdict"/> rests on.</summary>
    public long JudgedAt { get; set; } = -1;

    /// <summary>The last term in which it answered this node as its leader.</summary>
    public ulong AnsweredInTerm { get; set; }

    /// <summary>The term and the storage for which this node, as leader, began its rejoin.</summary>
    public (ulong Term, ulong Storage) Rejoin { get; set; }

    /// <summary>The tick from which it may get another notice.</summary>
    public long NextNoticeAt { get; set; }
}
