using System.Net;
using NexaLoak.Orchestrator.Features.Relays;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Relays;
using NexaLoak.Orchestrator.Processes;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Relays;

/// <summary>What three servers on this machine know of each other: n1 and n2 vote, and n3 is reached through n1.</summary>
internal sealed class LoopbackFleet
{
    private readonly FakeRaft _leader;

    /// <param name="servicePort">Port of the VPN service of n3.</param>
    public LoopbackFleet(int servicePort)
    {
        _leader = new FakeRaft(Log);
        _leader.Lead(1);
        _leader.Alter(status => status with { IsReady = true });
        Send(FleetBuilder.Agree());
        for (int node = 1; node <= 3; node++)
        {
            Send(new Command { RegisterNode = new RegisterNode { Name = $"n{node}", Address = $"127.0.0.{node}", ServicePort = (uint)servicePort, ApiAddress = "" } }, (ulong)node);
            Send(FleetBuilder.Judge(node, NodeHealth.Healthy, ControlState.Reachable));
        }

        Send(new Command { SetVoters = new SetVoters { RaftIds = { 1, 2 } } });
    }

    public FakeLog Log { get; } = new();

    public FleetState State => Log.State;

    /// <summary>The relay from n1 to n3.</summary>
    public Relay Relay => State.View.Fleet.Relays.Relays[1];

    /// <summary>The leader makes it.</summary>
    /// <returns>A port of this machine that is free, and that users are to come to.</returns>
    public int Open()
    {
        // The next one is taken by the exit.
        int port = FreePorts.Find([IPAddress.Any], count: 100).First(port => port is > PortTable.First and < PortTable.Last);
        Send(RelayFleet.Open("n1", "n3", (uint)port));
        return port;
    }

    public void Close() => Send(new Command { CloseRelay = new CloseRelay { Number = 1 } });

    /// <summary>A server's part in the cluster.</summary>
    public FakeRaft RaftOf(ulong node) => node == 1 ? _leader : new FakeRaft(Log, node);

    public RelayReporter ReporterOf(ulong node) => new(new FleetProposer(RaftOf(node), TimeProvider.System), State);

    public void Send(Command command, ulong proposer = 1)
    {
        CommandReply reply = Log.Send(command, proposer);
        Assert.That(reply.Accepted, Is.True, reply.Reason);
    }
}
