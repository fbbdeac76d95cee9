using System.Text;
using NUnit.Framework;
using static NexaLoak.Tests.Hosting.Commands.SampleNodes;

namespace NexaLoak.Tests.Hosting.Commands;

[Long]
internal sealed class RecoveryCommandTests
{
    [Test]
    public async Task A_survivor_is_recovered_once_although_every_node_keeps_the_setting()
    {
        using var nodes = new SampleNodes("KeyValue", 3);
        Array.ForEach([1, 2, 3], node => nodes.Start(node));
        await nodes.CallAsync(1, "PUT", "kv/a?value=old");
        await nodes.CallAsync(2, "GET", "kv/a");
        await nodes.CallAsync(3, "GET", "kv/a");
        AssertRefused(await nodes.RunAsync(2, "--Raft:Inspect=true"), nodes.PathOf("2"));
        await nodes.StopAsync(1, 2, 3);

        string inspection = (await nodes.RunAsync(2, "--Raft:Inspect=true")).Require();
        Assert.That(inspection, Does.Contain("Node 2 of the cluster sample").And.Contain("(1 2 3)").And.Contain($"{nodes.RaftPorts[2]}"));
        string recover = RecoverySettingIn(inspection);
        AssertRefused(await nodes.RunAsync(2, $"{recover}0"), "does not name this node's last entry");
        AssertRefused(await nodes.RunAsync(3, recover), "recovers node 2, but this is node 3");
        Assert.That((await nodes.RunAsync(2, recover)).Require(), Does.Contain("Recovered node 2").And.Not.Contain("Application started"));

        nodes.Start(2, recover);
        await nodes.CallAsync(2, "PUT", "kv/b?value=new");
        Assert.That(nodes.OutputOf(2), Does.Contain("Raft:Recover has no effect"));
        TempDirectory.Delete(nodes.PathOf("1"));
        nodes.Start(1, recover, "--Raft:Join=true");
        await nodes.CallAsync(2, "PATCH", "raft/members", """{"add":[{"id":1}]}""");
        await nodes.StopAsync(1, 2);

        Array.ForEach([1, 2], node => nodes.Start(node, recover));
        Assert.That(Encoding.UTF8.GetString(await nodes.CallAsync(1, "GET", "kv/a")), Is.EqualTo("old"));
        Assert.That(Encoding.UTF8.GetString(await nodes.CallAsync(1, "GET", "kv/b")), Is.EqualTo("new"));
        await nodes.StopAsync(1, 2);
        Assert.That((await nodes.RunAsync(2, recover, "--Raft:Inspect=true")).Require(), Does.Contain("members:    (1 2)\n"));
    }

    [Test]
    public async Task A_recovery_chooses_the_history_of_a_halted_cluster()
    {
        using var nodes = new SampleNodes("KeyValue", 3);
        Array.ForEach([1, 2, 3], node => nodes.Start(node));
        await nodes.CallAsync(3, "PUT", "kv/a?value=old");
        await nodes.StopAsync(1, 2, 3);
        Array.ForEach([1, 2], node => TempDirectory.Delete(nodes.PathOf($"{node}")));
        Array.ForEach([1, 2], node => nodes.Start(node, "--Raft:WaitForAllFounders=false"));
        await nodes.CallAsync(1, "PUT", "kv/a?value=new");
        nodes.Start(3);
        await Eventually.Holds(
            () => nodes.OutputOf(1).Contains("another node has an older history", StringComparison.Ordinal),
            "node 1 halts"
        );
        await nodes.StopAsync(1, 2, 3);

        Assert.That((await nodes.RunAsync(3, "--Raft:Inspect=true")).Require(), Does.Not.Contain("It has halted"));
        string inspection = (await nodes.RunAsync(1, "--Raft:Inspect=true")).Require();
        Assert.That(inspection, Does.Contain("It has halted"));
        (await nodes.RunAsync(1, RecoverySettingIn(inspection))).Require();

        Array.ForEach([1, 3], node => nodes.Start(node));
        await nodes.CallAsync(3, "GET", "raft/status");
        Assert.That(Encoding.UTF8.GetString(await nodes.CallAsync(1, "GET", "kv/a")), Is.EqualTo("new"));
    }

    /// <summary>This sample has sessions, and asks for its node before the host starts.</summary>
    [Test]
    public async Task A_service_with_sessions_is_recovered()
    {
        using var nodes = new SampleNodes("JobQueue", 2);
        Array.ForEach([1, 2], node => nodes.Start(node));
        await nodes.CallAsync(1, "POST", "jobs?text=first");
        await nodes.StopAsync(1, 2);

        (await nodes.RunAsync(1, RecoverySettingIn((await nodes.RunAsync(1, "--Raft:Inspect=true")).Require()))).Require();

        nodes.Start(1);
        await nodes.CallAsync(1, "POST", "jobs?text=second");
        Assert.That(Encoding.UTF8.GetString(await nodes.CallAsync(1, "GET", "jobs")), Does.Contain("first").And.Contain("second"));
    }

    [Test]
    public async Task A_node_without_data_is_neither_inspected_nor_recovered()
    {
        using var nodes = new SampleNodes("KeyValue", 1);
        AssertRefused(await nodes.RunAsync(1, "--Raft:Inspect=true"), "holds no data of a node");
        Assert.That(Directory.Exists(nodes.PathOf("1")), Is.False);
        AssertRefused(await nodes.RunAsync(1, "--Raft:Recover=1/2/3"), "needs a log");
        AssertRefused(await nodes.RunAsync(1, "--Raft:Recover=true"), "is not NODE/TERM/INDEX");
    }
}
