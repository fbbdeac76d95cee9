using NUnit.Framework;
using Raft.Core.Membership;

namespace NexaLoak.Tests.Transport;

/// <summary>Hosted nodes whose <c>Peers</c> differ from the log.</summary>
[Slow]
internal sealed class MovedClusterTests
{
    [Test]
    public async Task Nodes_that_all_moved_find_each_other_when_they_are_redirected()
    {
        await using var cluster = new HostedCluster(2) { Configure = options => options.Transport.PeersAreSeeds = true };
        await cluster.StartAsync();
        await cluster.WriteAsync("before");
        await Task.WhenAll(cluster.Ids.Select(cluster.StopAsync));
        Array.ForEach(cluster.Ids, id => cluster.Addresses[id] = cluster.EndPoints[id] = LoopbackPort.Reserve());
        await cluster.StartAsync();

        cluster.Transport(1).Redirect(new NodeId(2), $"https://{cluster.Addresses[2]}");
        cluster.Transport(2).Redirect(new NodeId(1), $"https://{cluster.Addresses[1]}");

        await cluster.WriteAsync("after");
        await cluster.AllHold(["before", "after"]);
        Assert.That(cluster.Logs[1].Warnings, Has.None.Contains("Peers"));
    }

    [Test]
    public async Task Nodes_that_all_moved_warn_and_find_each_other_with_PreferPeers()
    {
        bool prefersPeers = false;
        await using var cluster = new HostedCluster(3) { Configure = options => options.Transport.PreferPeers = prefersPeers };
        await cluster.StartAsync();
        await cluster.WriteAsync("before");
        await Task.WhenAll(cluster.Ids.Select(cluster.StopAsync));
        Assert.That(cluster.Logs[1].Warnings, Has.None.Contains("Peers"));
        string old = $"https://{cluster.Addresses[2]}";
        Array.ForEach(cluster.Ids, id => cluster.Addresses[id] = cluster.EndPoints[id] = LoopbackPort.Reserve());

        await cluster.StartAsync(1);
        string warning = $"node 2 the address https://{cluster.Addresses[2]}, but the log has {old}";
        Assert.That(cluster.Logs[1].Warnings, Has.One.Contains(warning).And.Contains("PreferPeers"));
        await cluster.StopAsync(1);

        prefersPeers = true;
        await cluster.StartAsync();
        await cluster.WriteAsync("after");
        await cluster.AllHold(["before", "after"]);
    }

    [Test]
    public async Task A_node_that_lists_only_itself_joins_a_moved_cluster_and_returns_after_a_restart()
    {
        await using var cluster = new HostedCluster(2)
        {
            Configure = options =>
            {
                (options.Join, options.Transport.PreferPeers) = (options.NodeId == 2, true);
                options.Peers.Remove(options.NodeId == 1 ? "2" : "1");
            },
        };
        await cluster.StartAsync(1);
        await cluster.WriteAsync("before");
        await cluster.StopAsync(1);
        cluster.Addresses[1] = cluster.EndPoints[1] = LoopbackPort.Reserve();
        await cluster.StartAsync();
        await cluster.LeaderAsync();

        ConfigurationChange add = ConfigurationChange.Empty.AddVoter(new NodeId(2), $"https://{cluster.Addresses[2]}");
        await cluster.Node(1).ChangeMembershipAsync(add).AsTask().WaitAsync(Eventually.Limit);
        await cluster.StopAsync(2);
        await cluster.StartAsync(2);

        await cluster.WriteAsync("after");
        await cluster.AllHold(["before", "after"]);
    }

    [Test]
    public async Task A_peer_that_is_no_member_is_reported_and_can_be_added_as_a_witness()
    {
        bool listsSecond = false;
        await using var cluster = new HostedCluster(2)
        {
            Configure = options =>
            {
                (options.Join, options.WaitForAllFounders) = (options.NodeId == 2, options.NodeId == 1);
                if (!listsSecond)
                {
                    options.Peers.Remove(options.NodeId == 1 ? "2" : "1");
                }
            },
        };
        await cluster.StartAsync();
        await cluster.WriteAsync("alone");
        await cluster.StopAsync(1);
        listsSecond = true;
        await cluster.StartAsync(1);
        Assert.That(cluster.Logs[1].Warnings, Has.One.Contains("Peers lists the nodes (1 2), but the members in the log are (1)"));
        await cluster.StopAsync(1);

        listsSecond = false;
        await cluster.StartAsync(1);
        await cluster.LeaderAsync();
        await cluster.Node(1).ChangeMembershipAsync(ConfigurationChange.Empty.AddWitness(new NodeId(2), $"https://{cluster.Addresses[2]}"));
        await cluster.WriteAsync("witnessed");
    }
}
