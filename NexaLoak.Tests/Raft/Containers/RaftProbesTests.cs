using System.Net;
using System.Net.Sockets;
using NUnit.Framework;
using Raft.Core.Consensus;
using Raft.Core.Membership;
using Raft.Core.Node;
using Raft.Transport.Grpc.Hosting;

namespace NexaLoak.Tests.Containers;

internal sealed class RaftProbesTests
{
    // For each of three pods: + resolves, - does not exist, ? DNS gives no answer.
    [TestCase(1UL, "+--", true, TestName = "Without_a_leader_the_first_pod_lets_the_second_start")]
    [TestCase(2UL, "++-", true, TestName = "Without_a_leader_the_second_pod_lets_the_third_start")]
    [TestCase(1UL, "+-+", true, TestName = "Without_a_leader_a_pod_lets_a_deleted_one_return")]
    [TestCase(3UL, "-++", false, TestName = "Without_a_leader_the_last_pod_is_not_ready")]
    [TestCase(1UL, "+++", false, TestName = "Without_a_leader_an_updated_pod_stops_the_rollout")]
    [TestCase(1UL, "---", false, TestName = "A_pod_that_resolves_no_name_stops_the_rollout")]
    [TestCase(1UL, "+??", false, TestName = "A_dns_outage_is_not_a_missing_pod")]
    public async Task Readiness(ulong self, string names, bool passes) =>
        Assert.That((await Probes(names).ReadinessAsync(Leaderless(self), default)).Passes, Is.EqualTo(passes));

    [Test]
    public async Task A_node_with_a_leader_is_ready_only_once_it_has_caught_up_and_votes()
    {
        RaftProbes probes = Probes("++-");
        RaftStatus behind = Leaderless(1) with { Leader = new NodeId(2), SinceLeaderContact = TimeSpan.Zero };

        Assert.That(await probes.ReadinessAsync(behind, default), Is.EqualTo((false, "The node is catching up.")));
        Assert.That(
            (await probes.ReadinessAsync(behind with { IsRejoining = true }, default)).Reason,
            Does.StartWith("This node lost data")
        );
        Assert.That((await probes.ReadinessAsync(behind with { IsReady = true }, default)).Passes, Is.True);
    }

    [Test]
    public async Task A_removed_or_stopped_node_is_never_ready()
    {
        Assert.That((await Probes("+--").ReadinessAsync(Leaderless(1) with { IsRemoved = true }, default)).Passes, Is.False);
        Assert.That((await Probes("+--").ReadinessAsync(Leaderless(1) with { IsStopped = true }, default)).Passes, Is.False);
        Assert.That((await Probes("+--").ReadinessAsync(Leaderless(1) with { IsStopping = true }, default)).Passes, Is.False);
    }

    [Test]
    public void Liveness_fails_only_for_a_stopped_node()
    {
        Assert.That(RaftProbes.Liveness(Leaderless(1) with { IsRejoining = true, IsStorageStalled = true }).Passes, Is.True);
        Assert.That(
            RaftProbes.Liveness(Leaderless(1) with { Failure = new IOException("disk full") }),
            Is.EqualTo((false, "The node has stopped: disk full"))
        );
    }

    private static RaftProbes Probes(string names) =>
        new(Enumerable.Range(0, 3).ToDictionary(i => new NodeId((ulong)i + 1), i => new Uri($"https://kv-{i}:7000")), host =>
            names[host[^1] - '0'] switch
            {
                '+' => Task.FromResult<IPAddress[]>([IPAddress.Loopback]),
                '-' => Task.FromException<IPAddress[]>(new SocketException((int)SocketError.HostNotFound)),
                _ => Task.FromException<IPAddress[]>(new SocketException((int)SocketError.TryAgain)),
            }
        );

    private static RaftStatus Leaderless(ulong id) =>
        new()
        {
            Id = new NodeId(id),
            Role = Role.Follower,
            Term = 0,
            Leader = NodeId.None,
            LastIndex = 0,
            CommitIndex = 0,
            AppliedIndex = 0,
            Configuration = ClusterConfiguration.Empty,
        };
}
