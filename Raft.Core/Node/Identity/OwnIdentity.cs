using Raft.Core.Consensus;
using Raft.Core.Membership;
using Raft.Core.Storage;

namespace Raft.Core.Node.Identity;

/// <summary>This node's identity record. Every change goes to the storage and to the core. Used by the node's loop only.</summary>
internal sealed class OwnIdentity
{
    private readonly RaftCore _core;
    private ulong _namingWrite;
    private byte[]? _short;
    private byte[]? _full;

    /// <exception cref="StorageCorruptedException">The stored record can't be read.</exception>
    public OwnIdentity(RaftCore core, ulong storage, ReadOnlySpan<byte> stored, ClusterConfiguration founders)
    {
        _core = core;
        Founders = founders;
        Storage = storage;
        if (!stored.IsEmpty)
        {
            IdentityRecord record = IdentityRecord.Decode(stored)
                ?? throw new StorageCorruptedException("The storage's identity record is damaged, or a newer version wrote it.");
            (Cluster, IsDiverged, IsCopied, IsHalted) = (record.Cluster, record.IsDiverged, record.IsCopied, record.IsHalted);
            (RecoveryTerm, core.MinLogIndex) = (record.RecoveryTerm ?? 0, record.MinLogIndex);
            SetRoster(Normalize(record.Roster ?? StorageRoster.Empty));
        }
    }

    public ulong Storage { get; }

    /// <summary>Those whom <see cref="FounderPoll"/> asks. Their admissions are kept until the log names the members.</summary>
    public ClusterConfiguration Founders { get; }

    public ClusterIdentity Cluster { get; private set; }

    public StorageRoster Roster { get; private set; } = StorageRoster.Empty;

    /// <inheritdoc cref="IdentityRecord.IsDiverged"/>
    public bool IsDiverged { get; private set; }

    /// <inheritdoc cref="IdentityRecord.IsCopied"/>
    public bool IsCopied { get; private set; }

    /// <inheritdoc cref="IdentityRecord.IsHalted"/>
    public bool IsHalted { get; private set; }

    /// <summary>A restore or a recovery has chosen this history.</summary>
    public bool IsDeliberate => Cluster.FirstTerm != 0 || RecoveryTerm != 0;

    /// <summary>The term of the last recovery that this node has heard of.</summary>
    private ulong RecoveryTerm
    {
        get => _core.MinLogTerm;
        set => _core.MinLogTerm = value;
    }

    /// <summary>Grows with every change.</summary>
    public long Version { get; private set; }

    /// <summary>The record as peers get it.</summary>
    public byte[] Encode(bool withRoster, ulong persisted)
    {
        if (_namingWrite != 0 && persisted >= _namingWrite)
        {
            (_namingWrite, _short, _full) = (0, null, null);
        }

        var record = new IdentityRecord(_namingWrite == 0 ? Cluster : default, Storage, Roster) { RecoveryTerm = RecoveryTerm };
        return withRoster ? _full ??= record.Encode() : _short ??= (record with { Roster = null }).Encode();
    }

    /// <summary>Gives the cluster its ID. Peers learn it only once it is durable, so a crash can't lead to a second one.</summary>
    public void Name(ulong id)
    {
        Cluster = new ClusterIdentity(id, FirstTerm: 0);
        _namingWrite = Store();
    }

    /// <summary>A recovery that a node without a history has heard of may belong to another cluster.</summary>
    public void Adopt(ClusterIdentity cluster, bool hasHistory)
    {
        (Cluster, RecoveryTerm) = (cluster, hasHistory ? RecoveryTerm : 0);
        Store();
    }

    public void SetState(bool isDiverged, bool isCopied)
    {
        if (IsDiverged != isDiverged || IsCopied != isCopied)
        {
            (IsDiverged, IsCopied) = (isDiverged, isCopied);
            Store();
        }
    }

    public void Halt()
    {
        IsHalted = true;
        Store();
    }

    public void SetMinLogIndex(ulong index)
    {
        _core.MinLogIndex = index;
        Store();
    }

    /// <summary>Merges a peer's roster. A recovery voids all earlier admissions and losses, whichever of them a node hears first.</summary>
    public void MergeRosterOf(IdentityRecord peer)
    {
        if (peer.Roster is not { } roster || peer.RecoveryTerm < RecoveryTerm)
        {
            return;
        }

        if (peer.RecoveryTerm > RecoveryTerm && peer.Cluster == Cluster)
        {
            (RecoveryTerm, _core.MinLogIndex) = (peer.RecoveryTerm.Value, 0);
            SetRoster(Normalize(roster));
            Store();
        }

        Merge(roster.Admissions);
    }

    /// <summary>Merges admissions into the roster, and drops those of former members.</summary>
    public void Merge(params IEnumerable<Admission> admissions)
    {
        StorageRoster merged = Normalize(Roster.Merge(admissions));
        if (merged.Digest != Roster.Digest)
        {
            SetRoster(merged);
            Store();
        }
    }

    /// <summary>A roster that has another storage for this node proves that this node lost its data.</summary>
    private StorageRoster Normalize(StorageRoster roster) => new(
        roster.Admissions.Where(admission => IsKept(admission.Member))
            .Select(kept => kept.Member == _core.Id && kept.Storage != Storage ? kept with { Storage = 0 } : kept));

    private bool IsKept(NodeId member)
        => member == _core.Id || _core.Configuration.Contains(member) || _core.CommittedConfiguration.Contains(member)
            || (_core.Configuration.IsEmpty && Founders.Contains(member));

    private void SetRoster(StorageRoster roster)
    {
        StorageRoster before = Roster;
        Roster = roster;
        foreach (Admission admission in roster.Admissions.Where(static admission => admission.IsLost))
        {
            _core.Suspend(admission.Member);
        }

        foreach (Admission admission in before.Admissions.Where(old => old.IsLost && roster.Find(old.Member) is not { IsLost: true }))
        {
            _core.Readmit(admission.Member);
        }
    }

    private ulong Store()
    {
        (_short, _full) = (null, null);
        Version++;
        var record = new IdentityRecord(Cluster, Storage, Roster) { RecoveryTerm = RecoveryTerm, MinLogIndex = _core.MinLogIndex };
        return _core.WriteIdentity((record with { IsDiverged = IsDiverged, IsCopied = IsCopied, IsHalted = IsHalted }).Encode());
    }
}
