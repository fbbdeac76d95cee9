using System.Net.Sockets;
using Microsoft.Extensions.Hosting;
using NUnit.Framework;
using Raft.Core.Log;
using Raft.Core.StateMachine;
using Raft.Transport.Grpc.Hosting;
using static NexaLoak.Tests.Hosting.Commands.SampleNodes;

namespace NexaLoak.Tests.Hosting.Commands;

internal sealed class RefusedStartTests
{
    [Long]
    [TestCase("KeyValue", "--Raft:NodeId=0", "Raft:NodeId is missing")]
    [TestCase("JobQueue", "--Raft:Jion=true", "Did you mean Raft:Join?")]
    [TestCase("KeyValue", "--Raft:Restore=nothing", "does not exist")]
    public async Task A_bad_setting_ends_the_program_with_its_reason(string sample, string setting, string reason)
    {
        using var nodes = new SampleNodes(sample, 1);
        AssertRefused(await nodes.RunAsync(1, setting), reason);
    }

    [Test]
    [Long]
    public async Task A_missing_certificate_is_named()
    {
        using var nodes = new SampleNodes("KeyValue", 1);
        string[] files = ["--Raft:Tls:Certificate=node.pem", "--Raft:Tls:Key=node.key", "--Raft:Tls:Authority=ca.pem"];
        AssertRefused(await nodes.RunAsync(1, [.. files, $"--Raft:Peers:1=https://{nodes.RaftPorts[0]}"]), ".pem");
    }

    [Test]
    [Long]
    public async Task A_taken_port_is_named([Values] bool isRaftPort)
    {
        using var nodes = new SampleNodes("KeyValue", 1);
        using var other = new TcpListener(isRaftPort ? nodes.RaftPorts[0] : nodes.ApiPorts[0]);
        other.Start();
        AssertRefused(await nodes.RunAsync(1), $"{other.LocalEndpoint}: address already in use. Stop the process");
    }

    [Test]
    [Long]
    public async Task Data_that_cannot_be_used_is_named()
    {
        using var nodes = new SampleNodes("KeyValue", 1);
        string backup = nodes.PathOf("backup");
        await File.WriteAllTextAsync(backup, "no backup");
        AssertRefused(await nodes.RunAsync(1, $"--Raft:Restore={backup}"), "is not a backup");

        await File.WriteAllBytesAsync(backup, await BackupCheckTests.WriteAsync("{}"u8.ToArray(), version: 9));
        AssertRefused(await nodes.RunAsync(1, $"--Raft:Restore={backup}"), "supports only version 1");

        string identity = Path.Combine(nodes.PathOf("1"), "identity");
        await File.WriteAllTextAsync(identity, "damaged");
        AssertRefused(await nodes.RunAsync(1), identity);
    }

    [Test]
    public async Task A_caller_still_catches_the_exception()
    {
        await using var applications = new Applications(1);
        using var other = new TcpListener(applications.RaftPorts[0]);
        other.Start();
        await Assert.ThatAsync(() => applications.AddWorker().StartAsync(), Throws.TypeOf<IOException>());
        Assert.That(applications.Log.Failures.Single(), Does.Contain("Stop the process that uses it"));
    }

    [Test]
    public async Task A_bug_in_the_state_machines_constructor_is_no_refusal()
    {
        await using var applications = new Applications(1, static raft => raft.UseStateMachine<Broken>());
        IHost host = applications.AddWorker();
        Assert.That(StartRefusals.FindReason(await Assert.ThrowsAsync<InvalidOperationException>(() => host.StartAsync())), Is.Null);
    }

    private sealed class Broken : IStateMachine
    {
        public Broken() => throw new InvalidOperationException("planted");

        public ReadOnlyMemory<byte> Apply(in Entry entry) => default;
    }
}
