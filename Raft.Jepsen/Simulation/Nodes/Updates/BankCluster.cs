using System.Text.Json;
using Raft.Core.Consensus;
using Raft.Core.Membership;
using Raft.Core.Node;
using Raft.Core.Node.Snapshots;
using Raft.Core.Sessions;

namespace Raft.Jepsen.Simulation.Nodes.Updates;

/// <summary>A cluster of typed state machines. It checks the properties of updates after every event.</summary>
internal sealed class BankCluster : IDisposable
{
    private const string Acknowledged = "N23 acknowledged results";
    public const string NotRefused = "N24 correct updates";

    private readonly NodeWorld _world;
    private readonly Dictionary<BankHost, (IBank, ulong)> _checked = [];

    public BankCluster(NodeWorld world, int size, NodeMutant mutant)
    {
        (_world, Mutant, HasSessions, Network) = (world, mutant, world.OneIn(2), new MutantNetwork(world, mutant));
        var members = new ClusterConfiguration([.. Enumerable.Range(1, size).Select(static id => new NodeId((ulong)id))]);
        Hosts = [.. members.Members.Select(id => new BankHost(world, this, OptionsOf(id)))];
        Hosts.ForEach(static host => host.Start());

        RaftNodeOptions OptionsOf(NodeId id) =>
            new()
            {
                Id = id,
                Configuration = members,
                WaitForAllFounders = true,
                Raft = new RaftOptions { TrailingEntries = 2 },
                Snapshots = new SnapshotPolicy { Entries = world.Pick<ulong>([3, 10, 10_000, 10_000]) },
                ChecksumInterval = TimeSpan.FromSeconds(world.Pick([2, 10])),
            };
    }

    public NodeMutant Mutant { get; }

    public bool HasSessions { get; }

    public NodeNetwork Network { get; }

    public List<BankHost> Hosts { get; }

    public BankHistory History { get; } = new();

    /// <summary>False once the operator or a faulty machine has changed the state.</summary>
    public bool FollowsHistory { get; set; } = true;

    public BankHost? Leader => SimulatedHost.LeaderOf(Hosts);

    public bool IsReady => Hosts.TrueForAll(static host => host.Status?.IsReady == true);

    public void Pass(long duration)
    {
        _world.In(duration, static () => { });
        Run(duration, static () => false);
    }

    public void Await(Func<bool> condition, string failure, string property = NotRefused) =>
        Require(Run(90 * NodeWorld.Second, condition), failure, property);

    public void AwaitReady() => Await(() => IsReady, "not all nodes become ready");

    public void Require(bool holds, string failure, string property)
    {
        if (!holds)
        {
            IEnumerable<string> nodes = Hosts.Select(static host => $"\n  node {host.Id}, {host.Code}: {Describe(host.Status)}");
            throw new PropertyViolationException(property, failure + string.Concat(nodes));
        }
    }

    /// <summary>Returns at the moment of the acknowledgement.</summary>
    public void Pay(Payment payment)
    {
        Task<bool> call = Task.FromResult(false);
        Await(IsPaid, "no command is acknowledged");

        bool IsPaid()
        {
            call = call is { IsCompleted: true, Result: false } ? TryPayAsync(payment) : call;
            return call is { IsCompleted: true, Result: true };
        }
    }

    /// <summary>Proposes to the leader, whether it is ready or not.</summary>
    public async Task<bool> TryPayAsync(Payment payment)
    {
        if (Leader is not { Process: { Clock.IsPaused: false } process, Bank: { } bank })
        {
            return false;
        }

        try
        {
            byte[] command = JsonSerializer.SerializeToUtf8Bytes(payment);
            ProposalResult result = await process.Node.ProposeAsync(
                HasSessions ? SessionCodec.Encode(new SessionCommand { Kind = SessionCommandKind.Plain, Payload = command }) : command
            );
            long? reply = bank.ReadReply(HasSessions ? SessionCodec.DecodeReply(result.Reply).Payload : result.Reply);
            if (FollowsHistory && reply != History.ReplyAt(result.Index))
            {
                _world.Violate(Acknowledged, $"node {process.Node.Id} replies {reply} at index {result.Index}");
            }

            return true;
        }
        catch (Exception error)
            when (error is NotLeaderException or OutcomeUnknownException or ProposalDroppedException or RaftStoppedException)
        {
            return false;
        }
    }

    public void Dispose()
    {
        Hosts.ForEach(static host => host.Crash());
        _world.Drain();
    }

    private static string Describe(RaftStatus? status) =>
        status is null ? "down" : $"{status.Role} at {status.AppliedIndex}. {RaftHealth.Evaluate(status).Reason}";

    private bool Run(long duration, Func<bool> until) => _world.Run(duration, () =>
        {
            Hosts.ForEach(Check);
            return until();
        });

    private void Check(BankHost host)
    {
        if (!FollowsHistory || host is not { Status: { } status, Bank: { } bank })
        {
            return;
        }

        Require(status.Failure is null && (host.IsFaulty || !status.IsStateDiverged), "a correct program is refused", NotRefused);
        if (status.IsReady && _checked.GetValueOrDefault(host) != (bank, status.AppliedIndex))
        {
            _checked[host] = (bank, status.AppliedIndex);
            Require(History.HasState(status.AppliedIndex, bank), $"node {host.Id} is ready with another state", Acknowledged);
        }
    }
}
