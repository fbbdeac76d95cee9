using NexaLoak.Tests.Node.Durable;
using NUnit.Framework;
using Raft.Core.Node;

namespace NexaLoak.Tests.Node.Versions;

/// <summary>The version with which a new cluster starts, in virtual time.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class FoundingVersionTests
{
    /// <summary>Version 2 capitalizes the note, so the text shows with which version the command was applied.</summary>
    [Test]
    public void The_first_command_is_applied_with_the_founders_version(
        [Values(1, 3)] int size,
        [Values] bool waitsForAll,
        [Values("a", "b")] string command
    )
    {
        using var cluster = new DurableCluster(size);
        cluster.Hosts.ForEach(host => host.Configure(options => options with { WaitForAllFounders = waitsForAll }));
        Notes[] machines = [.. cluster.Hosts.Select(static host => Deploy(host, 2))];

        cluster.Await(cluster.Hosts[^1].Node.ForwardAsync(NodeCluster.Command(command)).AsTask());

        Assert.That(machines[^1].Text, Is.EqualTo(command.ToUpperInvariant()));
    }

    [Test]
    public void No_founder_is_ready_before_the_version_is_active([Range(1, 5)] int seed)
    {
        using var cluster = new DurableCluster(3, seed: (ulong)seed);
        cluster.Hosts.ForEach(static host => Deploy(host, 2));
        cluster.Until(
            () =>
            {
                RaftStatus[] ready = [.. cluster.Hosts.Select(static host => host.Node.Status).Where(static status => status.IsReady)];
                Assert.That(ready.Select(static status => status.ActiveVersion), Is.All.EqualTo(2));
                return ready.Length == 3;
            },
            "all are ready"
        );
    }

    [Test]
    public void A_late_founder_decides_the_version_and_delays_no_old_command([Values(1, 2)] int lateVersion)
    {
        using var cluster = new DurableCluster(3);
        Deploy(cluster.Hosts[0], 2);
        Deploy(cluster.Hosts[1], 2);
        cluster.Await(cluster.Hosts[0].Node.ForwardAsync(NodeCluster.Command("a")).AsTask());
        Assert.That(cluster.Leader.Node.Status.ActiveVersion, Is.EqualTo(1));

        Deploy(cluster.Hosts[2], lateVersion);

        RequireVersion(cluster, lateVersion);
    }

    [Test]
    public void An_update_of_a_cluster_without_commands_activates_nothing([Values(1, 3)] int oldFounders)
    {
        using var cluster = new DurableCluster(3);
        cluster.Hosts.ForEach(host => Deploy(host, host.Id.Value <= (ulong)oldFounders ? 1 : 2));
        RequireVersion(cluster, 1);
        foreach (DurableHost host in cluster.Hosts.Take(oldFounders))
        {
            Deploy(host, 2);
            RequireVersion(cluster, 1);
        }

        // A wiped founder starts without a history, like one of a new cluster.
        DurableHost wiped = cluster.Follower;
        wiped.Wipe();
        Deploy(wiped, 2);
        RequireVersion(cluster, 1);
        cluster.Await(cluster.Leader.Node.TransferLeadershipAsync(wiped.Id).AsTask());
        RequireVersion(cluster, 1);
    }

    private static Notes Deploy(DurableHost host, int version)
    {
        Notes machine = version == 1 ? new Notes() : new NotesV2();
        host.Crash();
        host.Substitute = _ => machine;
        host.Start();
        return machine;
    }

    private static void RequireVersion(DurableCluster cluster, int version)
    {
        cluster.Pass(seconds: 12);
        Assert.That(
            cluster.Hosts.Select(static host => (host.Node.Status.IsReady, host.Node.Status.ActiveVersion)),
            Is.All.EqualTo((true, version))
        );
    }
}
