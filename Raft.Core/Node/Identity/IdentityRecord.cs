using Raft.Core.Membership;

namespace Raft.Core.Node.Identity;

/// <summary>What a node stores about identities, and sends with every message.</summary>
/// <remarks>
/// A version byte, 1; then as LEB128 the cluster ID, its first term, the storage ID and the roster's digest. The roster may follow: a
/// count, then member, generation and storage ID of each admission; then the state's flags, the term of the last recovery and
/// the minimum log index. Older versions end earlier. Readers ignore further bytes.
/// </remarks>
/// <param name="Cluster">The node's history.</param>
/// <param name="Storage">The ID of its storage.</param>
/// <param name="RosterDigest">The digest of its roster.</param>
/// <param name="Roster">Left out of a message whose receiver is known to have the same.</param>
internal readonly record struct IdentityRecord(ClusterIdentity Cluster, ulong Storage, ulong RosterDigest, StorageRoster? Roster)
{
    private const byte Version = 1;
    private const byte DivergedFlag = 1;
    private const byte CopiedFlag = 2;
    private const byte HaltedFlag = 4;

    public IdentityRecord(ClusterIdentity cluster, ulong storage, StorageRoster roster)
        : this(cluster, storage, roster.Digest, roster)
    {
    }

    /// <summary>The replica's state differs from the majority's. Stored behind the roster, and never sent.</summary>
    public bool IsDiverged { get; init; }

    /// <summary>The state came from a snapshot, and no comparison has agreed since. Stored like <see cref="IsDiverged"/>.</summary>
    public bool IsCopied { get; init; }

    /// <summary>This history was bootstrapped over lost data, and must not go on. Stored like <see cref="IsDiverged"/>.</summary>
    public bool IsHalted { get; init; }

    /// <summary>The term of the last recovery, which reset the roster; 0 if there was none. Older versions do not say.</summary>
    public ulong? RecoveryTerm { get; init; }

    /// <summary>The node campaigns once its log has reached this index. Stored after <see cref="RecoveryTerm"/>, never sent.</summary>
    public ulong MinLogIndex { get; init; }

    public byte[] Encode()
    {
        byte[] bytes = new byte[2 + (Leb128.MaxBytes * (7 + (3 * (Roster?.Admissions.Count ?? 0))))];
        bytes[0] = Version;
        Span<byte> rest = bytes.AsSpan(1);
        Write(ref rest, Cluster.Id, Cluster.FirstTerm, Storage, RosterDigest);
        if (Roster is not null)
        {
            Write(ref rest, (ulong)Roster.Admissions.Count);
            foreach ((NodeId member, ulong generation, ulong storage) in Roster.Admissions)
            {
                Write(ref rest, member.Value, generation, storage);
            }

            if (IsDiverged || IsCopied || IsHalted || RecoveryTerm is not null)
            {
                Write(ref rest, (IsDiverged ? DivergedFlag : 0ul) | (IsCopied ? CopiedFlag : 0ul) | (IsHalted ? HaltedFlag : 0ul));
            }

            if (RecoveryTerm is { } recoveryTerm)
            {
                Write(ref rest, MinLogIndex > 0 ? [recoveryTerm, MinLogIndex] : [recoveryTerm]);
            }
        }

        return bytes[..^rest.Length];
    }

    /// <summary>Returns <c>null</c> for bytes that are empty, malformed or of an unknown version.</summary>
    public static IdentityRecord? Decode(ReadOnlySpan<byte> bytes)
    {
        if (bytes is not [Version, .. var rest] || !Leb128.TryRead(ref rest, out ulong cluster) || !Leb128.TryRead(ref rest, out ulong term)
            || !Leb128.TryRead(ref rest, out ulong storage) || !Leb128.TryRead(ref rest, out ulong digest) || storage == 0)
        {
            return null;
        }

        var record = new IdentityRecord(new ClusterIdentity(cluster, term), storage, digest, Roster: null);
        if (rest.IsEmpty)
        {
            return record;
        }

        StorageRoster? roster = DecodeRoster(ref rest);
        ulong flags = Leb128.TryRead(ref rest, out ulong read) ? read : 0;
        record = record with { RecoveryTerm = Leb128.TryRead(ref rest, out ulong recoveryTerm) ? recoveryTerm : null };
        record = record with { MinLogIndex = Leb128.TryRead(ref rest, out ulong minLogIndex) ? minLogIndex : 0 };
        record = record with { IsHalted = (flags & HaltedFlag) != 0 };
        return roster is null ? null
            : record with { Roster = roster, IsDiverged = (flags & DivergedFlag) != 0, IsCopied = (flags & CopiedFlag) != 0 };
    }

    private static StorageRoster? DecodeRoster(ref ReadOnlySpan<byte> rest)
    {
        if (!Leb128.TryRead(ref rest, out ulong count))
        {
            return null;
        }

        List<Admission> admissions = [];
        while ((ulong)admissions.Count < count)
        {
            if (!Leb128.TryRead(ref rest, out ulong member) || !Leb128.TryRead(ref rest, out ulong generation)
                || !Leb128.TryRead(ref rest, out ulong storage))
            {
                return null;
            }

            admissions.Add(new Admission(new NodeId(member), generation, storage));
        }

        return new StorageRoster(admissions);
    }

    private static void Write(ref Span<byte> target, params scoped ReadOnlySpan<ulong> numbers)
    {
        foreach (ulong number in numbers)
        {
            Leb128.Write(ref target, number);
        }
    }
}
