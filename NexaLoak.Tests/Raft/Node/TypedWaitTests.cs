using Microsoft.Extensions.DependencyInjection;
using NexaLoak.Tests.Groups.Hosted;
using NexaLoak.Tests.Node.Durable;
using NUnit.Framework;
using Raft.Core.Node;
using Raft.Core.StateMachine;
using Raft.Jepsen.Simulation.Nodes;
using Raft.Transport.Grpc.Hosting;

namespace NexaLoak.Tests.Node;

[Parallelizable(ParallelScope.All)]
internal sealed class TypedWaitTests
{
    [Test]
    public void A_wait_ends_only_on_the_node_that_is_cut_off([Values] bool isLeader)
    {
        using var cluster = new DurableCluster(3);
        Dictionary<DurableHost, Register> machines = [];
        cluster.Hosts.ForEach(host => host.Substitute = _ => machines[host] = new Register());
        cluster.Start();
        Dictionary<DurableHost, Task<string>> waits = cluster.Hosts.ToDictionary(static host => host, host => machines[host].WaitAsync());
        DurableHost isolated = isLeader ? cluster.Leader : cluster.Follower;
        cluster.Pass(seconds: 1);
        DurableHost[] others = [.. cluster.Hosts.Except([isolated])];
        foreach (DurableHost other in others)
        {
            cluster.Network.Cut(isolated.Id, other.Id, 7 * NodeWorld.Second);
            cluster.Network.Cut(other.Id, isolated.Id, 7 * NodeWorld.Second);
        }

        cluster.Pass(seconds: 6);
        Assert.That(() => waits[isolated].GetAwaiter().GetResult(), Throws.TypeOf<NotLeaderException>());

        cluster.Until(() => isolated.Node.Status.IsReady, "the node is back");
        waits[isolated] = machines[isolated].WaitAsync();
        cluster.Await(cluster.Leader.Node.ProposeAsync(machines[isolated].Commands.Encode("set")).AsTask());
        cluster.Pass(seconds: 1);
        Assert.That(waits.Values.Select(static wait => wait.Result), Is.All.EqualTo("set"));
    }

    [Test]
    public void A_wait_outlasts_the_start_and_ends_with_the_stop([Values] bool isAnnounced)
    {
        using var cluster = new DurableCluster(3);
        (DurableHost host, var machine) = (cluster.Hosts[0], new Register());
        host.Substitute = _ => machine;
        host.Start();
        cluster.Pass(seconds: 10);
        Task<string> wait = machine.WaitAsync();
        if (isAnnounced)
        {
            host.Node.AnnounceStop();
            cluster.Pass(seconds: 1);
        }
        else
        {
            cluster.Await(host.Node.StopAsync());
        }

        Assert.That(() => wait.GetAwaiter().GetResult(), Throws.TypeOf<RaftStoppedException>());
    }

    [Test]
    public async Task A_wait_in_a_group_ends_when_the_process_announces_its_stop()
    {
        await using var cluster = new GroupCluster { UseGroups = static raft => raft.UseGroups<Register>() };
        await cluster.StartAsync(1, 2, 3);
        Register machine = (await cluster.CreateAsync(1))[0].GetStateMachine<Register>();
        cluster.Services(1).GetRequiredService<RaftNode>().AnnounceStop();
        await Assert.ThatAsync(machine.WaitAsync, Throws.TypeOf<RaftStoppedException>());
    }

    private sealed class Register() : JsonStateMachine<string, string, bool>("")
    {
        public Task<string> WaitAsync() => WaitUntilAsync(static state => state.Length > 0).WaitAsync(Eventually.Limit);

        protected override (string, bool) Apply(string state, string command) => (command, true);
    }
}
