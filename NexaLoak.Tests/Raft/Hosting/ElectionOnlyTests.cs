using Microsoft.Extensions.DependencyInjection.Extensions;
using NexaLoak.Tests.Node;
using NexaLoak.Tests.Node.Durable;
using NUnit.Framework;
using Raft.Core.Node;
using Raft.Core.Node.Leading;
using Raft.Core.StateMachine;
using Raft.Transport.Grpc.Hosting;

namespace NexaLoak.Tests.Hosting;

[Parallelizable(ParallelScope.All)]
internal sealed class ElectionOnlyTests
{
    [Test]
    public async Task A_node_without_a_state_machine_leads_and_refuses_commands()
    {
        await using var applications = new Applications(1);
        IRaft raft = Applications.NodeOf(applications.AddWorker(static services => services.RemoveAll<IStateMachine>()));
        await applications.StartAsync();

        await Assert.ThatAsync(
            () => raft.ForwardAsync(NodeCluster.Command("a")).AsTask(),
            Throws.InvalidOperationException.With.Message.Contains("UseStateMachine")
        );
        Assert.That((await raft.WaitForLeadershipAsync().WaitAsync(Eventually.Limit)).Term, Is.EqualTo(raft.Status.Term));
    }

    [Test]
    public void It_stops_on_the_data_of_a_state_machine([Values] bool isCompacted)
    {
        using var cluster = new DurableCluster(1);
        DurableHost host = cluster.Hosts[0];
        host.IsDurable = false;
        cluster.Start().Propose(1);
        cluster.Await(isCompacted ? host.Node.TakeSnapshotAsync() : Task.CompletedTask);
        cluster.Pass(seconds: 1);
        host.Crash();
        host.Substitute = static _ => new NoStateMachine();
        host.Start();

        Assert.That(cluster.FailureOf(host).Message, Does.Contain("UseStateMachine"));
    }
}
