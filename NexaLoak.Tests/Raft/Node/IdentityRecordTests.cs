using NUnit.Framework;
using Raft.Core.Log;
using Raft.Core.Membership;
using Raft.Core.Node.Identity;

namespace NexaLoak.Tests.Node;

/// <summary>The stored and sent form of a node's identity.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class IdentityRecordTests
{
    private static readonly NodeId One = new(1);

    [Test]
    public void A_record_is_read_back_and_no_part_of_one_has_another_roster()
    {
        var roster = new StorageRoster([new Admission(One, 0, ulong.MaxValue), new Admission(new NodeId(300), 57, 0)]);
        byte[] bytes = new IdentityRecord(new ClusterIdentity(9, 1_000_002), storage: 4, roster).Encode();

        IdentityRecord read = IdentityRecord.Decode([.. bytes, 42])!.Value;

        Assert.That((read.Cluster, read.Storage, read.RosterDigest), Is.EqualTo((new ClusterIdentity(9, 1_000_002), 4UL, roster.Digest)));
        Assert.That(read.Roster!.Admissions, Is.EqualTo(roster.Admissions));
        Assert.That(
            Enumerable.Range(0, bytes.Length).Select(length => IdentityRecord.Decode(bytes.AsSpan(0, length))?.Roster), Is.All.Null);
    }

    [Test]
    public void The_term_of_a_recovery_follows_the_record_of_older_versions([Values(0UL, 1_000_002UL)] ulong term, [Values] bool isCopied)
    {
        var older = new IdentityRecord(default, storage: 4, new StorageRoster([new Admission(One, 0, 4)])) { IsCopied = isCopied };
        byte[] bytes = (older with { RecoveryTerm = term }).Encode();

        IdentityRecord read = IdentityRecord.Decode(bytes)!.Value;

        Assert.That((read.RecoveryTerm, read.IsCopied), Is.EqualTo(((ulong?)term, isCopied)));
        Assert.That(bytes.Take(older.Encode().Length), Is.EqualTo(older.Encode()));
        Assert.That(IdentityRecord.Decode(older.Encode())!.Value.RecoveryTerm, Is.Null);
    }

    [TestCase(0UL, 7UL, 0UL, 7UL, TestName = "The_same_storage_stays")]
    [TestCase(0UL, 8UL, 0UL, 0UL, TestName = "Two_storages_in_one_generation_are_a_loss")]
    [TestCase(5UL, 8UL, 5UL, 8UL, TestName = "A_readmission_replaces_the_storage")]
    public void Rosters_merge_in_any_order(ulong generation, ulong storage, ulong mergedGeneration, ulong mergedStorage)
    {
        (Admission first, Admission second) = (new Admission(One, 0, 7), new Admission(One, generation, storage));
        Admission?[] merged = [new StorageRoster([first, second]).Find(One), new StorageRoster([second, first]).Find(One)];
        Assert.That(merged, Is.All.EqualTo(new Admission(One, mergedGeneration, mergedStorage)));
    }

    [Test]
    public void Restores_of_different_inputs_have_different_ids()
    {
        var members = new ClusterConfiguration([One]);
        ClusterIdentity[] ids =
        [
            ClusterIdentity.Derive(new LogId(2, 3), members, 4), ClusterIdentity.Derive(new LogId(2, 4), members, 4),
            ClusterIdentity.Derive(new LogId(2, 3), members, 5), ClusterIdentity.Derive(new LogId(2, 3), new([One, new NodeId(2)]), 4),
        ];
        Assert.That(ids, Is.Unique);
    }
}
