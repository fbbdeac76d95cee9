using System.Collections.Concurrent;
using System.Net;
using Microsoft.Extensions.Logging.Abstractions;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.ControlChannel.Locating;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;
using Raft.Core.Membership;

namespace NexaLoak.Tests.Orchestrator.Membership.Addresses;

/// <summary>The leader tells a member that was off during its move where it is now.</summary>
public sealed class MovedMemberCallerTests
{
    [Test]
    public async Task A_voter_that_went_off_before_it_reported_its_port_is_called_and_an_exit_node_is_not()
    {
        var log = new FakeLog();
        log.AddHealthyNodes(4);
        log.Send(FleetBuilder.Agree());
        log.Send(new Command { SetVoters = new SetVoters { RaftIds = { 1, 2, 3 } } });
        ServerAddress[] moves = [new() { Name = "n3", Address = "10.0.1.3" }, new() { Name = "n4", Address = "10.0.1.4" }];
        log.Send(new Command { RequestAddresses = new RequestAddresses { Servers = { moves } } });
        Assert.That(log.Send(new Command { MoveServers = new MoveServers { Servers = { moves } } }).Accepted);
        log.Send(FleetBuilder.Judge(3, NodeHealth.Crashed, ControlState.Unreachable));
        log.Send(FleetBuilder.Judge(4, NodeHealth.Crashed, ControlState.Unreachable));
        Assert.That(log.State.View.Fleet.Nodes["n3"].Profile.FleetAddress, Is.Empty);
        var raft = new FakeRaft(log);
        raft.Lead(term: 1);
        var time = new ManualTimeProvider();
        var members = new RecordedCalls();

        await using RunningWork leader = RunningWork.Start(
            new MovedMemberCaller(members, raft, log.State, time, NullLogger<MovedMemberCaller>.Instance)
        );
        await time.AdvanceUntilAsync(() => members.Calls.Count >= 2, "the leader calls twice");

        Assert.That(members.Calls, Has.All.EqualTo("n3 at 10.0.1.3"));
    }

    private sealed class RecordedCalls : IMemberAddresses
    {
        public ConcurrentQueue<string> Calls { get; } = new();

        public IPEndPoint? MovedTo(NodeId member) => null;

        public Task<bool> TryAssignAsync(FleetNode member, string address, CancellationToken cancellationToken)
        {
            Calls.Enqueue($"{member.Name} at {address}");
            return Task.FromResult(false);
        }
    }
}
