using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using NexaLoak.Tests.Groups.Hosted;
using NexaLoak.Tests.Node.Versions;
using NUnit.Framework;
using Raft.Core.Groups;
using Raft.Core.Hosting;
using Raft.Core.Log;
using Raft.Core.Membership;
using Raft.Core.Node.Recovery;
using Raft.Core.StateMachine;
using Raft.Core.Storage;
using Raft.Transport.Grpc.Hosting;

namespace NexaLoak.Tests.Hosting.Admin;

/// <summary>The requests go to followers, and no node advertises a URL.</summary>
[Long]
[Parallelizable(ParallelScope.All)]
internal sealed class AdminOperationTests
{
    [Test]
    public async Task A_follower_shows_the_members_and_transfers_leadership([Values] bool sharesServer)
    {
        await using var nodes = new AdminNodes(3) { SharesServer = sharesServer };
        await nodes.FoundAsync();
        (int leader, int follower) = (nodes.Leader, nodes.Follower);

        JsonElement status = await nodes.ExpectAsync(200, follower, "GET", "/raft/status");
        Assert.That((Number(status, "id"), Number(status, "leader")), Is.EqualTo((follower, leader)));
        JsonElement[] members =
        [
            .. (await nodes.ExpectAsync(200, follower, "GET", "/raft/members")).GetProperty("members").EnumerateArray(),
        ];
        Assert.That(
            members.Select(static member => member.GetProperty("address").GetString()),
            Is.EqualTo(Enumerable.Range(1, 3).Select(nodes.AddressOf))
        );
        Assert.That(Number(members.Single(static member => member.GetProperty("isLeader").GetBoolean()), "id"), Is.EqualTo(leader));

        for (int repeat = 0; repeat < 2; repeat++)
        {
            JsonElement moved = await nodes.ExpectAsync(200, follower, "PUT", "/raft/leader", $$"""{"id":{{follower}}}""");
            Assert.That(Number(moved, "leader"), Is.EqualTo(follower));
        }

        Assert.That(Number(await nodes.ExpectAsync(200, leader, "PUT", "/raft/leader"), "leader"), Is.Not.EqualTo(follower));
    }

    [Test]
    public async Task A_follower_activates_a_version_and_gives_a_backup_with_every_write()
    {
        await using var nodes = new AdminNodes(3);
        await nodes.FoundAsync();
        nodes.Register = static raft => raft.Services.AddSingleton<IStateMachine>(new NotesV2());
        await UpdateAsync(nodes, 1, 2);
        JsonElement refusal = await nodes.ExpectAsync(409, nodes.Follower, "PUT", "/raft/version", """{"version":2}""");
        Assert.That(refusal.ToString(), Does.Contain("update node 3"));

        await UpdateAsync(nodes, 3);
        await nodes.ExpectAsync(200, nodes.Follower, "PUT", "/raft/version", """{"version":2}""");
        await nodes.Node(nodes.Leader).ForwardAsync("b"u8.ToArray());

        (int status, byte[] backup) = await nodes.SendAsync(nodes.Follower, "GET", "/raft/backup");
        Assert.That(status, Is.EqualTo(200));
        await using var restored = new MemoryStorage();
        await ClusterBackup.RestoreAsync(new MemoryStream(backup), restored, new([new NodeId(1)]));
        Assert.That(backup.AsSpan().IndexOf("2B"u8), Is.Positive, "the snapshot has version 2's format and the command");
    }

    [TestCase(true, "The node ran out of memory while it took a snapshot")]
    [TestCase(false, "The disk is full")]
    public async Task A_failed_backup_names_its_cause(bool lacksMemory, string cause)
    {
        await using var nodes = new AdminNodes(1);
        nodes.Register = raft => raft.Services.AddSingleton<IStateMachine>(new Unsaved(lacksMemory));
        await nodes.FoundAsync();
        JsonElement failure = await nodes.ExpectAsync(500, 1, "GET", "/raft/backup");
        Assert.That(failure.GetProperty("error").GetString(), Does.StartWith($"The backup failed. {cause}"));
        Assert.That(nodes.Node(1).Status.SnapshotFailure?.Message, Does.StartWith(cause));
    }

    [Test]
    public async Task A_cluster_grows_shrinks_and_grows_again_with_the_same_IDs([Values] bool keepsVolumes)
    {
        const string grow = """{"add":[{"id":4,"address":"A4"},{"id":5,"address":"A5"}]}""";
        await using var nodes = new AdminNodes(3);
        string add = grow.Replace("A4", nodes.AddressOf(4)).Replace("A5", nodes.AddressOf(5));
        await nodes.FoundAsync();
        await nodes.StartAsync(4, 5);
        await ChangeAsync(add, 1, 2, 3, 4, 5);
        await nodes.ExpectAsync(200, 1, "PUT", "/raft/leader", """{"id":5}""");
        await ChangeAsync("""{"remove":[4,5]}""", 1, 2, 3);
        await nodes.StopAsync(4, 5);
        await WriteAsync();
        if (!keepsVolumes)
        {
            nodes.Wipe(4);
            nodes.Wipe(5);
        }

        await nodes.StartAsync(4, 5);
        await ChangeAsync(add, 1, 2, 3, 4, 5);
        await ChangeAsync(add, 1, 2, 3, 4, 5);

        // Only the returned nodes can complete a majority now.
        await nodes.UntilReadyAsync();
        await nodes.ExpectAsync(200, 1, "PUT", "/raft/leader", """{"id":4}""");
        await nodes.StopAsync(2, 3);
        await WriteAsync();
        await Eventually.Holds(
            () => ((int[])[1, 4, 5]).All(node => nodes[node].Services.GetRequiredService<Notes>().Text == "aaaaaa"),
            "the three nodes have every write once"
        );

        Task WriteAsync() => nodes.Node(1).ForwardAsync("a"u8.ToArray()).AsTask();

        async Task ChangeAsync(string change, params int[] voters)
        {
            JsonElement members = (await nodes.ExpectAsync(200, 1, "PATCH", "/raft/members", change)).GetProperty("members");
            Assert.That(members.EnumerateArray().Select(static member => Number(member, "id")), Is.EqualTo(voters));
            Assert.That(members.EnumerateArray().Select(static member => member.GetProperty("role").GetString()), Is.All.EqualTo("voter"));
            await Eventually.Holds(() => voters.Contains(nodes.Leader), "a remaining voter leads");
            await WriteAsync();
        }
    }

    [Test]
    public async Task Adding_a_node_that_founded_its_own_cluster_is_answered_with_the_remedy()
    {
        await using var nodes = new AdminNodes(1);
        string add = $$"""{"add":[{"id":2,"address":"{{nodes.AddressOf(2)}}"}]}""";
        await nodes.FoundAsync();
        Action<IRaftBuilder> joining = nodes.Register;
        nodes.Register = static raft =>
            raft.UseStateMachine<Notes>().Services.PostConfigure<RaftHostOptions>(static options => options.Peers.Remove("1"));
        await nodes.StartAsync(2);
        await Eventually.Holds(() => nodes.Node(2).Status is { IsReady: true, ClusterIdentity: not 0 }, "node 2 has its own cluster");

        JsonElement refusal = await nodes.ExpectAsync(409, 1, "PATCH", "/raft/members", add);
        Assert.That(refusal.GetProperty("error").GetString(), Does.Contain("stays a learner").And.Contain("Raft:Join"));

        await nodes.StopAsync(2);
        nodes.Wipe(2);
        nodes.Register = joining;
        await nodes.StartAsync(2);
        await nodes.ExpectAsync(200, 1, "PATCH", "/raft/members", add);
        Assert.That(nodes.Node(1).Status.Configuration.IsVoter(new NodeId(2)));
    }

    [Test]
    public async Task An_addition_does_not_move_a_member([Values("voter", "learner")] string role)
    {
        await using var nodes = new AdminNodes(3);
        await nodes.FoundAsync();
        int member = nodes.Follower;
        int index = Number(await AddAsync(200, nodes.AddressOf(member), role), "configurationIndex");

        foreach (string next in (string[])["voter", "learner"])
        {
            JsonElement refusal = await AddAsync(409, $"https://{LoopbackPort.Reserve()}", next);
            Assert.That(refusal.GetProperty("error").GetString(), Does.Contain(nodes.AddressOf(member)).And.Contain("use move"));
        }

        Assert.That(Number(await AddAsync(200, nodes.AddressOf(member), role), "configurationIndex"), Is.EqualTo(index));
        Assert.That(Number(await AddAsync(200, $"{nodes.AddressOf(member)}/", role), "configurationIndex"), Is.EqualTo(index));

        Task<JsonElement> AddAsync(int status, string address, string role) =>
            nodes.ExpectAsync(
                status,
                1,
                "PATCH",
                "/raft/members",
                JsonSerializer.Serialize(
                    new
                    {
                        add = new[]
                        {
                            new
                            {
                                id = member,
                                address,
                                role,
                            },
                        },
                    }
                )
            );
    }

    [Test]
    public async Task A_voter_that_was_moved_to_a_wrong_address_is_not_responding_until_it_is_moved_back()
    {
        await using var nodes = new AdminNodes(3);
        nodes.Register = static raft =>
            raft.UseStateMachine<Notes>().Services.Configure<RaftHostOptions>(static options => options.TickInterval /= 2);
        await nodes.FoundAsync();
        (int leader, int member) = (nodes.Leader, nodes.Follower);

        await MoveAsync($"https://{LoopbackPort.Reserve()}");
        await Eventually.HoldsAsync(async () => !await IsRespondingAsync(), "the member is not responding");
        await MoveAsync(nodes.AddressOf(member));
        await Eventually.HoldsAsync(IsRespondingAsync, "the member responds");

        Task MoveAsync(string address) =>
            nodes.ExpectAsync(200, leader, "PATCH", "/raft/members", $$"""{"move":[{"id":{{member}},"address":"{{address}}"}]}""");

        async Task<bool> IsRespondingAsync() =>
            (await nodes.ExpectAsync(200, leader, "GET", "/raft/members"))
                .GetProperty("members")[member - 1]
                .GetProperty("isResponding")
                .GetBoolean();
    }

    [Test]
    public async Task Groups_are_activated_together_and_a_new_one_follows_the_others()
    {
        var disks = new Dictionary<ulong, MemoryGroupStorage>();
        Func<Notes> create = static () => new Notes();
        await using var nodes = new AdminNodes(3);
        nodes.Register = raft =>
            raft.UseGroups((_, _) => create())
                .Services.Configure<RaftHostOptions>(static options => options.Groups = options.Groups with { BalanceLeaders = false })
                .AddSingleton<IGroupStorage>(services =>
                {
                    ulong node = services.GetRequiredService<HostedNode>().Id.Value;
                    lock (disks)
                    {
                        return disks[node] = disks.GetValueOrDefault(node) ?? new MemoryGroupStorage();
                    }
                });
        await nodes.FoundAsync();
        await Groups(1).CreateAsync("old");
        create = static () => new NotesV2();
        await UpdateAsync(nodes, 1, 2, 3);
        await Task.WhenAll(Enumerable.Range(1, 3).Select(node => Groups(node).GetAsync("old")));
        await Groups(1).CreateAsync("during the update");
        Assert.That(await VersionOfAsync("during the update"), Is.EqualTo(1), "a rollback is still possible");

        await nodes.ExpectAsync(200, 1, "PUT", "/raft/version", """{"version":2}""");
        await Groups(1).CreateAsync("new");
        foreach (string group in (string[])["old", "during the update", "new"])
        {
            Assert.That(await VersionOfAsync(group), Is.EqualTo(2), group);
        }

        Assert.That((await nodes.SendAsync(1, "GET", "/raft/backup")).Status, Is.EqualTo(200));

        RaftGroups Groups(int node) => nodes[node].Services.GetRequiredService<RaftGroups>();

        async Task<int> VersionOfAsync(string group)
        {
            await Eventually.Holds(() => Groups(1).Find(group)!.Raft.Status.ClusterIdentity != 0, "the group is founded");
            await Groups(1).GetAsync(group);
            return Number(await nodes.ExpectAsync(200, 1, "GET", $"/raft/status?group={Uri.EscapeDataString(group)}"), "activeVersion");
        }
    }

    [Test]
    public async Task A_leader_without_the_routes_is_named()
    {
        await using var nodes = new AdminNodes(1) { Map = static _ => { } };
        await nodes.FoundAsync();
        nodes.Map = static app => app.MapRaftAdmin();
        await nodes.StartAsync(2);
        await nodes.Node(1).ChangeMembershipAsync(ConfigurationChange.Empty.AddLearner(new NodeId(2), nodes.AddressOf(2)));
        await nodes.UntilReadyAsync();
        Assert.That((await nodes.ExpectAsync(502, 2, "GET", "/raft/members")).ToString(), Does.Contain("node 1, has no admin routes"));
    }

    [Test]
    public async Task Without_a_leader_the_status_is_available_and_a_change_is_refused()
    {
        await using var nodes = new AdminNodes(3);
        nodes.Register = static raft =>
            raft.UseStateMachine<Notes>().Services.Configure<RaftHostOptions>(static options => options.TickInterval /= 20);
        await nodes.StartAsync(1);
        Assert.That((await nodes.ExpectAsync(200, 1, "GET", "/raft/status")).GetProperty("health").GetString(), Is.EqualTo("unhealthy"));
        JsonElement refusal = await nodes.ExpectAsync(503, 1, "PATCH", "/raft/members", """{"remove":[3]}""");
        Assert.That(refusal.ToString(), Does.Contain("nothing was changed").And.Contain("waits for these founders"));
    }

    private static async Task UpdateAsync(AdminNodes nodes, params int[] updated)
    {
        foreach (int node in updated)
        {
            await nodes.StopAsync(node);
            await nodes.StartAsync(node);
            await nodes.UntilReadyAsync();
        }
    }

    private static int Number(JsonElement json, string name) => json.GetProperty(name).GetInt32();

    private sealed class Unsaved(bool lacksMemory) : ISnapshotStateMachine
    {
        public ReadOnlyMemory<byte> Apply(in Entry entry) => default;

        public IStateMachineSnapshot Capture() =>
            StateMachineSnapshot.WrittenBy(content =>
                content.Write(lacksMemory ? new byte[int.MaxValue] : throw new IOException("The disk is full."))
            );

        public void Restore(Stream content) => throw new NotSupportedException();
    }
}
