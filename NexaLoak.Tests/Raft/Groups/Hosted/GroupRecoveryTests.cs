using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using NUnit.Framework;
using Raft.Core.Groups;
using Raft.Core.Log;
using Raft.Core.Membership;
using Raft.Core.Node;
using Raft.Core.Node.Recovery;
using Raft.Core.Storage;
using Raft.Transport.Grpc.Hosting;
using static NexaLoak.Tests.Groups.Hosted.GroupCluster;

namespace NexaLoak.Tests.Groups.Hosted;

[Parallelizable(ParallelScope.All)]
internal sealed class GroupRecoveryTests
{
    private static readonly ClusterConfiguration _alone = new([NodeOf(1)]);

    [Test]
    [Long]
    public async Task Groups_on_files_survive_a_restore_and_then_the_loss_of_two_disks()
    {
        await using var cluster = new GrpcGroupCluster();
        string file = Path.Combine(cluster.Root, "backup");
        await cluster.StartAsync(1, 2, 3);
        await (await cluster[1].CreateAsync("orders")).Client.ProposeAsync(new byte[3]);
        await (await cluster[1].CreateAsync("stock")).Client.ProposeAsync(new byte[5]);
        await using (FileStream backup = File.Create(file))
        {
            await cluster[2].BackupAsync(backup);
        }

        await cluster.StopAsync(1, 2, 3);
        cluster.Wipe(1, 2, 3);
        cluster.Settings.Add($"Raft:Restore={file}");
        await cluster.StartAsync(1, 2, 3);
        await (await cluster[1].GetAsync("orders"))!.Client.ProposeAsync(new byte[10]);
        await cluster.WhenReadyAsync(1, 2, 3);
        Assert.That(await ReadAsync(cluster[3]), Is.EqualTo("orders=13 stock=5"));

        await cluster.StopAsync(1, 2, 3);
        cluster.Wipe(2, 3);
        cluster.Settings.Clear();
        await using (WebApplication app = cluster.Build(1))
        {
            Assert.That(await RecoverAsync(app, NodeOf(1)), Is.Empty);
        }

        await cluster.StartAsync(1, 2, 3);
        await (await cluster[2].GetAsync("stock"))!.Client.ProposeAsync(new byte[10]);
        await cluster.WhenReadyAsync(1, 2, 3);
        Assert.That(await ReadAsync(cluster[3]), Is.EqualTo("orders=13 stock=15"));
    }

    [Test]
    public async Task A_survivor_goes_on_alone_and_names_the_groups_of_which_it_has_nothing()
    {
        await using GroupCluster cluster = await StartAsync();
        await cluster.Services(1).GetRequiredService<IRaft>().TakeSnapshotAsync();
        await WriteAsync(await cluster[1].CreateAsync("late"), "xyz");
        GroupId lost = cluster[1].Find("g1")!.Id;
        await cluster.StopAsync(1, 2, 3);
        MemoryGroupStorage disk = cluster.Disks[1];
        disk.Groups.TryRemove(lost, out _);

        IReadOnlyDictionary<string, LogId> last = await GroupRecovery.InspectAsync(disk.Catalog, disk);
        await Assert.ThatAsync(
            () => GroupRecovery.RecoverAsync(disk.Catalog, disk, NodeOf(1), new ClusterConfiguration([NodeOf(1), NodeOf(2)])),
            Throws.TypeOf<RecoveryRefusedException>()
        );
        Assert.That(await GroupRecovery.InspectAsync(disk.Catalog, disk), Is.EqualTo(last));
        Assert.That(
            last.Where(static group => group.Value.Index > 0).Select(static group => group.Key),
            Is.EqualTo(new[] { "g0", "late" })
        );
        Assert.That(await GroupRecovery.RecoverAsync(disk.Catalog, disk, NodeOf(1), _alone), Is.EqualTo(new[] { "g1" }));
        await GroupRecovery.RecoverAsync(disk.Catalog, disk, NodeOf(1), _alone);

        await cluster.StartAsync(1, 4);
        await cluster.ChangeMembersAsync(ConfigurationChange.Empty.AddVoter(NodeOf(4), "http://127.0.0.1:4"), 1, 4);
        await cluster.WhenHealthyAsync(3);
        Assert.That(await ReadAsync(cluster[4]), Is.EqualTo("g0=2 g1=0 late=3"));
    }

    [Test]
    public async Task A_witness_that_starts_from_a_backup_runs_no_group()
    {
        byte[] backup = await BackupAsync();
        var members = new ClusterConfiguration([NodeOf(1), NodeOf(2), NodeOf(3)], witnesses: [NodeOf(3)]);
        await using GroupCluster cluster = CreateCluster();
        for (int node = 1; node <= 3; node++)
        {
            MemoryGroupStorage disk = cluster.Disks[node] = new MemoryGroupStorage();
            await GroupRecovery.RestoreAsync(new MemoryStream(backup), disk.Catalog, disk, members);
        }

        await cluster.StartAsync(1, 2, 3);

        Assert.That(await ReadAsync(cluster[1]), Is.EqualTo("g0=2 g1=2"));
        Assert.That(await cluster[3].GetAsync("g0"), Is.Null);
        Assert.That(await ReadAsync(cluster[3]), Is.Empty);
    }

    [Test]
    public async Task A_group_that_was_being_created_is_founded_after_a_recovery()
    {
        await using GroupCluster cluster = CreateCluster();
        await cluster.StartAsync(1, 2, 3);
        await cluster.WhenHealthyAsync(0);
        var open = new TaskCompletionSource();
        cluster.Disks.Values.ToList().ForEach(disk => disk.Gate = open.Task);
        Task creation = cluster[1].CreateAsync("g0");
        await Eventually.Holds(() => cluster[1].GetHealth().Reason.Contains("being created", StringComparison.Ordinal), "it is listed");
        await cluster.StopAsync(1, 2, 3);
        await creation.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        open.SetResult();
        (cluster.Disks[2], cluster.Disks[3]) = (new MemoryGroupStorage(), new MemoryGroupStorage());
        ClusterConfiguration members = new([NodeOf(1), NodeOf(2), NodeOf(3)]);

        await GroupRecovery.RecoverAsync(cluster.Disks[1].Catalog, cluster.Disks[1], NodeOf(1), members, allowOthers: true);
        cluster.Configure = static options => options.Join = true;
        await cluster.StartAsync(1, 2, 3);

        await cluster.WhenHealthyAsync(1);
    }

    [Test]
    public async Task A_damaged_backup_changes_nothing_wherever_the_damage_is()
    {
        byte[] backup = await BackupAsync();

        for (int i = 0; i < backup.Length; i++)
        {
            byte[] flipped = [.. backup];
            flipped[i] ^= 1;
            foreach (byte[] damaged in new[] { flipped, backup[..i] })
            {
                var disk = new MemoryGroupStorage();
                await Assert.ThatAsync(() => RestoreAsync(damaged, disk), Throws.TypeOf<InvalidDataException>(), $"byte {i}");
                Assert.That(disk.Groups.IsEmpty && disk.Catalog.Recovered.IsEmpty, Is.True, $"byte {i}");
            }
        }
    }

    [Test]
    public async Task A_restore_replaces_an_interrupted_one_but_no_group_that_has_run()
    {
        byte[] backup = await BackupAsync();
        await using GroupCluster cluster = CreateCluster();
        MemoryGroupStorage disk = cluster.Disks[1] = new MemoryGroupStorage();
        await RestoreAsync(await BackupAsync(), disk);
        disk.Catalog = new MemoryStorage();

        await RestoreAsync(backup, disk);
        await Assert.ThatAsync(() => RestoreAsync(backup, disk), Throws.TypeOf<RecoveryRefusedException>());
        await cluster.StartAsync(1);
        Assert.That(await ReadAsync(cluster[1]), Is.EqualTo("g0=2 g1=2"));
        await cluster.StopAsync(1);
        disk.Catalog = new MemoryStorage();

        await Assert.ThatAsync(() => RestoreAsync(backup, disk), Throws.TypeOf<RecoveryRefusedException>());
        Assert.That(disk.Groups, Has.Count.EqualTo(2));
    }

    [Test]
    public async Task A_group_that_is_removed_during_a_backup_is_left_out()
    {
        await using GroupCluster cluster = await StartAsync();
        using var file = new HeldStream();
        Task backup = cluster[1].BackupAsync(file);
        await Eventually.Holds(() => file.IsHeld, "the backup reaches the first group");
        await cluster[1].RemoveAsync("g1");
        file.Release.SetResult();
        await backup;

        await using GroupCluster restored = CreateCluster();
        await RestoreAsync(file.ToArray(), restored.Disks[1] = new MemoryGroupStorage());
        await restored.StartAsync(1);
        await restored.WhenHealthyAsync(1);
        Assert.That(await ReadAsync(restored[1]), Is.EqualTo("g0=2"));
    }

    [Test]
    public async Task A_backup_of_the_catalog_alone_is_refused()
    {
        await using GroupCluster cluster = await StartAsync();
        using var file = new MemoryStream();
        await cluster.Services(1).GetRequiredService<RaftNode>().BackupAsync(file);

        await Assert.ThatAsync(
            () => RestoreAsync(file.ToArray(), new MemoryGroupStorage()),
            Throws.TypeOf<InvalidDataException>().With.Message.Contains("RaftGroups.BackupAsync")
        );
    }

    private static async Task<IReadOnlyList<string>> RecoverAsync(WebApplication app, NodeId id)
    {
        IRaftStorage catalog = app.Services.GetRequiredService<IRaftStorage>();
        IGroupStorage storage = app.Services.GetRequiredService<IGroupStorage>();
        ClusterConfiguration members = QuorumRecovery.Plan(catalog, id, new ClusterConfiguration([id])).NonJoint;
        IReadOnlyList<string> emptied = await GroupRecovery.RecoverAsync(catalog, storage, id, members, allowOthers: true);
        return emptied;
    }

    private static GroupCluster CreateCluster() => new() { UseGroups = static raft => raft.UseGroups<Ballast>(sessions: true) };

    private static async Task WriteAsync(RaftGroup group, string text) => await group.Client.ProposeAsync(new byte[text.Length]);

    private static async Task<GroupCluster> StartAsync()
    {
        GroupCluster cluster = CreateCluster();
        await cluster.StartAsync(1, 2, 3);
        await Task.WhenAll((await cluster.CreateAsync(2)).Select(static group => WriteAsync(group, group.Name)));
        return cluster;
    }

    private static async Task<byte[]> BackupAsync()
    {
        await using GroupCluster cluster = await StartAsync();
        using var file = new MemoryStream();
        await cluster[3].BackupAsync(file);
        return file.ToArray();
    }

    private static Task RestoreAsync(byte[] backup, MemoryGroupStorage disk) =>
        GroupRecovery.RestoreAsync(new MemoryStream(backup), disk.Catalog, disk, _alone);

    private static async Task<string> ReadAsync(RaftGroups groups)
    {
        await Eventually.Holds(() => groups.GetReadiness().State == RaftHealthState.Healthy, "the groups are ready");
        await Task.WhenAll(groups.List().Select(static group => group.Raft.WhenReadyAsync()));
        return string.Join(' ', groups.List().Select(static group => $"{group.Name}={group.GetStateMachine<Ballast>().Bytes}"));
    }

    private sealed class HeldStream : MemoryStream
    {
        private volatile bool _isHeld;

        public bool IsHeld => _isHeld;

        public TaskCompletionSource Release { get; } = new();

        public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
        {
            _isHeld = true;
            await Release.Task;
            await base.WriteAsync(buffer, cancellationToken);
        }
    }
}
