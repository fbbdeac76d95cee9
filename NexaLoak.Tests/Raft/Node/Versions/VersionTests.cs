using NexaLoak.Tests.Node.Durable;
using NUnit.Framework;
using Raft.Core.Consensus;
using Raft.Core.Membership;
using Raft.Core.Node;
using Raft.Core.Node.Recovery;

namespace NexaLoak.Tests.Node.Versions;

/// <summary>Rolling updates of a state machine, in virtual time.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class VersionTests
{
    [Test]
    public void An_update_can_be_rolled_back_until_it_is_activated([Values] bool sessions)
    {
        using var rollout = new Rollout(version: 1, sessions);
        DurableCluster cluster = rollout.Cluster;
        foreach ((int version, DurableHost host) in Enumerable.Range(0, 9).Select(i => (i / 3 == 1 ? 1 : 2, cluster.Hosts[i % 3])))
        {
            rollout.Deploy(host, version);
            rollout.Write(host, "aaaaa");
            cluster.Pass(seconds: 12);
            Assert.That(cluster.Hosts.Select(static each => RaftHealth.Evaluate(each.Node.Status).Reason), Is.All.Empty);
            if (version == 2)
            {
                ulong last = cluster.Leader.Node.Status.LastIndex;
                Assert.That(() => rollout.Write(host, "b"), Throws.TypeOf<ProposalDroppedException>().With.Message.Contains("version 2"));
                Assert.That(cluster.Leader.Node.Status.LastIndex, Is.EqualTo(last));
            }
        }

        rollout.Activate(2);
        rollout.Write(cluster.Follower, "ba");
        rollout.RequireText(new string('a', 45) + "BA");
    }

    [Test]
    public void Every_way_to_propose_refuses_an_inactive_or_unknown_command([Values("b", "?")] string command)
    {
        using var rollout = new Rollout(version: 2);
        RaftNode leader = rollout.Cluster.Leader.Node;
        Assert.That(leader.TryForward(NodeCluster.Command(command)), Is.False);
        Assert.That(
            Assert
                .Throws<ProposalDroppedException>(() => rollout.Cluster.Await(leader.ProposeAsync(NodeCluster.Command(command)).AsTask()))!
                .Reason,
            Is.EqualTo(ProposalStatus.UnsupportedVersion)
        );
    }

    [Test]
    public void An_updated_leader_refuses_what_a_node_without_versions_forwards([Values("b", "!")] string command)
    {
        using var rollout = new Rollout(version: 2);
        DurableCluster cluster = rollout.Cluster;
        DurableHost old = cluster.Follower;
        rollout.Deploy(old, 1);
        rollout.Write(old, "a");

        Assert.That(old.Node.TryForward(NodeCluster.Command(command)));
        ProposalDroppedException refusal = Assert.Throws<ProposalDroppedException>(() => rollout.Write(old, command))!;
        Assert.That(refusal.Reason, Is.EqualTo(ProposalStatus.UnsupportedVersion));
        rollout.Write(old, "a");
        rollout.RequireText("aa");
    }

    [Test]
    public void Activation_needs_every_member_and_is_final()
    {
        using var rollout = new Rollout(version: 2);
        DurableHost other = rollout.Cluster.Follower;
        Assert.Throws<NotLeaderException>(() => rollout.Cluster.Await(other.Node.ActivateVersionAsync(2)));
        RequireRefusal(3, $"update node {rollout.Cluster.Leader.Id}");
        other.Crash();
        RequireRefusal(2, $"start or remove node {other.Id}");
        rollout.Deploy(other, 1);
        RequireRefusal(2, $"update node {other.Id}");

        rollout.Deploy(other, 2);
        rollout.Activate(2);
        rollout.Activate(2);
        RequireRefusal(1, "version 2 is active");

        void RequireRefusal(int version, string reason) =>
            Assert.That(() => rollout.Activate(version), Throws.TypeOf<MembershipChangeException>().With.Message.Contains(reason));
    }

    [Test]
    public void A_refused_activation_names_every_old_member([Values] bool isLeaderOld)
    {
        using var rollout = new Rollout(version: isLeaderOld ? 1 : 2);
        DurableHost leader = rollout.Cluster.Leader;
        DurableHost[] old = [.. rollout.Cluster.Hosts.Where(host => isLeaderOld || host != leader)];
        foreach (DurableHost host in old.Where(_ => !isLeaderOld))
        {
            rollout.Deploy(host, 1);
        }

        rollout.Cluster.Pass(seconds: 1);
        string refusal = Assert.Throws<MembershipChangeException>(() => rollout.Activate(2))!.Message;

        Assert.That(refusal, Does.Contain($"update {string.Join(", ", old.Select(static host => $"node {host.Id} (version 1)"))} first"));
    }

    [Test]
    public void An_inactive_command_is_refused_with_the_admin_route()
    {
        using var rollout = new Rollout(version: 2);
        Assert.That(() => rollout.Write(rollout.Cluster.Leader, "b"), Throws.Exception.With.Message.Contains("PUT /raft/version"));
    }

    [Test]
    public void A_node_that_is_too_old_neither_starts_nor_joins([Values(1, 30)] int commands)
    {
        using var rollout = new Rollout(version: 2);
        rollout.Activate(2);
        DurableHost old = rollout.Cluster.Follower;
        rollout.Write(old, new string('b', commands));

        Assert.That(() => rollout.Deploy(old, 1), Throws.InvalidOperationException.With.Message.Contains("supports only version 1"));
        old.Wipe();
        rollout.Deploy(old, 1);
        Assert.That(rollout.Cluster.FailureOf(old).Message, Does.Contain("supports only version 1"));

        rollout.Deploy(old, 2);
        rollout.RequireText(new string('B', commands));
    }

    [Test]
    public void A_node_that_is_too_old_does_not_become_a_voter()
    {
        using var rollout = new Rollout(version: 2);
        DurableCluster cluster = rollout.Cluster;
        rollout.Write(cluster.Leader, "aaaaaa");
        cluster.Await(cluster.Leader.Node.TakeSnapshotAsync());
        rollout.Activate(2);
        DurableHost joiner = cluster.Add(ClusterConfiguration.Empty);
        rollout.Deploy(joiner, 1);

        Task refused = AddVoter();
        cluster.Pass(seconds: 5);
        Assert.That(cluster.Leader.Node.Status.Configuration.IsVoter(joiner.Id), Is.False);
        Assert.That(refused.Exception?.Message, Does.Contain($"update node {joiner.Id} (version 1)"));

        rollout.Deploy(joiner, 2);
        cluster.Await(AddVoter());
        rollout.RequireText("aaaaaa");

        Task AddVoter() => cluster.Leader.Node.ChangeMembershipAsync(ConfigurationChange.Empty.AddVoter(joiner.Id)).AsTask();
    }

    [Test]
    public void A_removed_learner_gets_no_vote_from_a_promotion_that_was_waiting([Values(1, 2)] int version, [Values] bool hasCaughtUp)
    {
        using var rollout = new Rollout(version);
        DurableCluster cluster = rollout.Cluster;
        rollout.Activate(version);
        DurableHost learner = cluster.Add(ClusterConfiguration.Empty);
        rollout.Deploy(learner, version);
        cluster.Await(Change(ConfigurationChange.Empty.AddLearner(learner.Id)));
        cluster.Pass(seconds: 1);
        learner.Crash();
        if (!hasCaughtUp)
        {
            cluster.Await(Change(ConfigurationChange.Empty.Remove(learner.Id)));
            cluster.Await(Change(ConfigurationChange.Empty.AddLearner(learner.Id)));
        }

        Task promotion = Change(ConfigurationChange.Empty.AddVoter(learner.Id));
        cluster.Await(Change(ConfigurationChange.Empty.Remove(learner.Id)));
        cluster.Pass(seconds: 5);

        Assert.That(cluster.Leader.Node.Status.Configuration.IsVoter(learner.Id), Is.False);
        Assert.That(promotion.IsCompletedSuccessfully, Is.False);

        Task Change(ConfigurationChange change) => cluster.Leader.Node.ChangeMembershipAsync(change).AsTask();
    }

    [Test]
    public void The_version_survives_a_membership_change_and_a_recovery([Values] bool fromBackup)
    {
        using var rollout = new Rollout(version: 2);
        DurableCluster cluster = rollout.Cluster;
        rollout.Activate(2);
        DurableHost survivor = cluster.Leader;
        cluster.Await(survivor.Node.ChangeMembershipAsync(ConfigurationChange.Empty.Remove(cluster.Follower.Id)).AsTask());
        rollout.Write(survivor, "b");
        using var backup = new MemoryStream();
        cluster.Await(survivor.Node.BackupAsync(backup));
        backup.Position = 0;
        cluster.Hosts.ForEach(host => (fromBackup ? host.Wipe : (Action)host.Crash)());

        var alone = new ClusterConfiguration([survivor.Id]);
        survivor.Disk.Prepare(storage =>
            fromBackup ? ClusterBackup.RestoreAsync(backup, storage, alone) : QuorumRecovery.RecoverAsync(storage, survivor.Id, alone)
        );
        survivor.Start();
        rollout.Write(survivor, "b");
        Assert.That((survivor.Node.Status.ActiveVersion, rollout.Machines[survivor].Text), Is.EqualTo((2, "BB")));
    }

    [Test]
    public void Replicas_of_the_new_version_are_compared_before_its_activation()
    {
        using var rollout = new Rollout(version: 2);
        DurableHost faulty = rollout.Cluster.Follower;
        rollout.Machines[faulty].Corrupt();
        rollout.Cluster.Pass(seconds: 12);
        Assert.That(faulty.Node.Status.IsStateDiverged);
    }

    [Test]
    public void A_cluster_that_a_command_has_stopped_recovers_with_a_version_that_handles_it()
    {
        using var rollout = new Rollout(version: 1);
        DurableCluster cluster = rollout.Cluster;
        rollout.Write(cluster.Leader, "aa");
        DurableHost updated = cluster.Follower;
        rollout.Deploy(updated, 2, NotesV2.Mistake.CommandNotDeclared);
        Assert.Throws<OutcomeUnknownException>(() => rollout.Write(updated, "b"));
        cluster.Hosts.ForEach(host => rollout.Deploy(host, 1));
        cluster.Until(() => cluster.Hosts.Count(static host => host.Node.Status.Failure is InvalidDataException) >= 2, "a majority fails");

        cluster.Hosts.ForEach(host => rollout.Deploy(host, 2));
        rollout.Activate(2);
        rollout.Write(updated, "b");
        rollout.RequireText("aabB");
    }

    [Test]
    public void Sessions_cannot_be_enabled_on_existing_commands()
    {
        using var rollout = new Rollout(version: 1);
        DurableHost host = rollout.Cluster.Follower;
        rollout.Write(host, "a");
        rollout.RequireText("a");

        host.UsesSessions = true;
        rollout.Deploy(host, 1);
        Assert.That(rollout.Cluster.FailureOf(host).Message, Does.Contain("written without sessions"));
        host.UsesSessions = false;
        rollout.Deploy(host, 1);
        rollout.Write(host, new string('a', 30));
        rollout.RequireText(new string('a', 31));

        host.UsesSessions = true;
        rollout.Deploy(host, 1);
        Assert.That(rollout.Cluster.FailureOf(host).Message, Does.Contain("written without sessions"));
    }

    private sealed class Rollout : IDisposable
    {
        public Rollout(int version, bool sessions = false)
        {
            Cluster.Hosts.ForEach(host => host.UsesSessions = sessions);

            // A cluster that version 2 founds would start with that version active.
            foreach (int deployed in Enumerable.Range(1, version))
            {
                Cluster.Hosts.ForEach(host => Deploy(host, deployed));
                Cluster.Pass(seconds: 3);
            }
        }

        public DurableCluster Cluster { get; } = new(3);

        public Dictionary<DurableHost, Notes> Machines { get; } = [];

        public void Deploy(DurableHost host, int version, NotesV2.Mistake mistake = NotesV2.Mistake.None)
        {
            host.Crash();
            host.Substitute = _ => Machines[host] = version == 1 ? new Notes() : new NotesV2(mistake);
            host.Start();
        }

        public void Activate(int version) => Cluster.Await(Cluster.Leader.Node.ActivateVersionAsync(version));

        /// <summary>Each letter is a command.</summary>
        public void Write(DurableHost host, string letters)
        {
            foreach (byte[] command in NodeCluster.Command(letters).Chunk(1))
            {
                Cluster.Await(
                    host.UsesSessions ? (Task)host.Client.ProposeAsync(command).AsTask() : host.Node.ForwardAsync(command).AsTask()
                );
            }
        }

        public void RequireText(string text)
        {
            Cluster.Pass(seconds: 12);
            Assert.That(Machines.Values.Select(static machine => machine.Text), Is.All.EqualTo(text));
            Assert.That(Cluster.Hosts.Select(static host => host.Node.Status.IsReady), Is.All.True);
        }

        public void Dispose() => Cluster.Dispose();
    }
}
