using Microsoft.Extensions.Logging.Abstractions;
using NexaLoak.Orchestrator;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Clock;
using NexaLoak.Orchestrator.Features.ControlChannel;
using NexaLoak.Orchestrator.Features.Dns;
using NexaLoak.Orchestrator.Features.Traffic;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Protos;
using Raft.Core.Membership;

namespace NexaLoak.Tests.Simulation.Fleet;

/// <summary>The production services of one running node. A restart loses them, and keeps the <see cref="Server"/>.</summary>
internal sealed class NodeProcess : IVoterClocks
{
    public const string Cluster = "simulated";

    private readonly World _world;
    private readonly Server _server;

    public NodeProcess(World world, Server server)
    {
        (_world, _server) = (world, server);
        Clock = new FleetClock(new SystemClock(world, server));
        Node = new SimulatedRaft(world, server);
        Proposer = new FleetProposer(Node, Clock);
        string zone = server.Domain.Split('.', 2)[1];
        Description = new NodeDescription(Cluster, server.Name, server.Domain, zone, "", "", new Dictionary<NodeId, string>())
        {
            MostPublished = ReconcilerOptions.UsualMostPublished,
        };
        Book = new TrafficBook(server.TrafficFile, (ulong)Proposer.NowUnixMs, saved => server.TrafficFile = saved);
        Synchronizer = new ClockSynchronizer(
            Clock,
            this,
            Node,
            server.Replica,
            Proposer,
            Description,
            NullLogger<ClockSynchronizer>.Instance
        );
    }

    public FleetClock Clock { get; }

    public SimulatedRaft Node { get; }

    public FleetProposer Proposer { get; }

    public NodeDescription Description { get; }

    public TrafficBook Book { get; }

    public VoterServices Voter => field ??= new VoterServices(_world, _server, this);

    public EngineModel Engine => field ??= new EngineModel(_world, _server, Clock);

    private ClockSynchronizer Synchronizer { get; }

    public void SynchronizeClock() => Internals.ReconcileAsync(Synchronizer, CancellationToken.None).Finish();

    public Task<ClockReading?[]> ReadAsync(CancellationToken cancellationToken) =>
        Task.FromResult<ClockReading?[]>([.. _world.Log.Voters.Where(voter => voter != _server).Select(Read)]);

    /// <summary>Sends a command as an API request at this node does, on this node's replica.</summary>
    public bool Request(Command command)
    {
        using var updates = new FleetUpdates(Node, _server.Replica, new FleetRequests(_server.Replica, Proposer, Clock), Clock);
        try
        {
            updates.SendAsync(command, CancellationToken.None).Finish();
            return true;
        }
        catch (OperatorException refusal)
        {
            _world.Note($"{command.KindCase} is refused: {refusal.Message}");
            return false;
        }
    }

    private ClockReading? Read(Server voter) =>
        _server.CanTalk && voter.CanTalk && VoterClocks.Answer(voter.Process!.Clock) is var reply
            ? new ClockReading(Clock.EpochOf(reply.SystemUnixMs), reply.ConfirmedUnixMs == 0 ? null : Clock.EpochOf(reply.ConfirmedUnixMs))
            : null;
}
