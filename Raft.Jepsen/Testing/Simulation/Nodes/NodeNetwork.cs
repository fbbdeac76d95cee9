using Raft.Core.Consensus;
using Raft.Core.Membership;
using Raft.Core.Transport;

namespace Raft.Jepsen.Simulation.Nodes;

/// <summary>
/// Carries messages with delay, loss, duplication and cuts, through a bounded queue for each link, and bounds the traffic.
/// </summary>
internal class NodeNetwork(NodeWorld world)
{
    /// <summary>Messages on one link at a time; more are lost and reported, as in the gRPC transport.</summary>
    public const int LinkCapacity = 1_500;

    /// <summary>What a link may carry in a second, apart from a burst. A usual second has about 100 messages.</summary>
    private const int MaxMessagesPerSecond = 1_500;

    private readonly Dictionary<NodeId, Endpoint> _endpoints = [];
    private readonly Dictionary<(NodeId From, NodeId To), LinkState> _links = [];
    private readonly Dictionary<NodeId, long> _smallOnlyUntil = [];

    /// <summary>Raised for each message that a running process sends, whether it arrives or not.</summary>
    public event Action<Message>? Sent;

    /// <summary>Messages are lost, duplicated and reordered.</summary>
    public bool IsNoisy { get; set; }

    public bool IsBurstExpected { get; set; }

    public IRaftTransport CreateTransport(NodeId id, NodeProcessClock clock) => _endpoints[id] = new Endpoint(this, id, clock);

    public void Disconnect(NodeId id) => _endpoints.Remove(id);

    public void Cut(NodeId from, NodeId to, long duration)
        => LinkOf(from, to).CutUntil = Math.Max(LinkOf(from, to).CutUntil, world.Now + duration);

    /// <summary>Loses entries and snapshots on their way to a node, and lets small messages pass, as a wrong MTU does.</summary>
    public void DropLargeMessages(NodeId to, long duration)
        => _smallOnlyUntil[to] = Math.Max(_smallOnlyUntil.GetValueOrDefault(to), world.Now + duration);

    /// <summary>Tells a node that a peer's process has ended, whether it has or not.</summary>
    public void ReportGone(NodeId to, NodeId peer)
    {
        if (_endpoints.TryGetValue(to, out Endpoint? endpoint))
        {
            endpoint.Clock.In(world.Random.Wait(NodeWorld.Millisecond), () => endpoint.Listener?.OnGone(peer));
        }
    }

    /// <summary>Hands a message to the process that runs now, which may not be the one that it was sent to.</summary>
    public void Redeliver(Message message)
    {
        if (_endpoints.TryGetValue(message.To, out Endpoint? receiver))
        {
            receiver.Clock.Run(() => receiver.Listener?.OnMessage(message));
        }
    }

    /// <summary>The message as it enters a link.</summary>
    protected virtual Message Transmit(in Message message) => message;

    /// <summary>The second copy of a message that arrives twice.</summary>
    protected virtual Message Duplicate(in Message message) => message;

    private LinkState LinkOf(NodeId from, NodeId to)
        => _links.TryGetValue((from, to), out LinkState? link) ? link : _links[(from, to)] = new();

    private void Send(Endpoint sender, Message message)
    {
        if (_endpoints.GetValueOrDefault(message.From) != sender)
        {
            return;
        }

        world.Record(Hash.Chain(Hash.Chain((ulong)message.Type, message.Term), message.LogIndex));
        message = Transmit(message);
        Sent?.Invoke(message);
        LinkState link = LinkOf(message.From, message.To);
        CountTraffic(link, message);
        if (!_endpoints.TryGetValue(message.To, out Endpoint? receiver))
        {
            sender.Listener?.OnUnreachable(message.To);
        }
        else if (link.InFlight >= LinkCapacity)
        {
            sender.Listener?.OnDropped(message.To, message.Group);
        }
        else if (link.CutUntil <= world.Now && !IsTooLarge(message) && !(IsNoisy && world.OneIn(50)))
        {
            Carry(link, receiver, message);
            if (IsNoisy && world.OneIn(50))
            {
                Carry(link, receiver, Duplicate(message));
            }
        }
    }

    private bool IsTooLarge(in Message message)
        => message is { Type: MessageType.AppendRequest, Entries.IsEmpty: false } or { Chunk: not null }
            && _smallOnlyUntil.GetValueOrDefault(message.To) > world.Now;

    private void Carry(LinkState link, Endpoint receiver, Message message)
    {
        long arrival = world.Now + world.Random.Wait(NodeWorld.Millisecond);
        bool isOvertaken = IsNoisy && world.OneIn(20);
        arrival = isOvertaken ? arrival + world.Random.Wait(50 * NodeWorld.Millisecond)
            : link.LastArrival = Math.Max(link.LastArrival, arrival);
        link.InFlight++;
        world.In(arrival - world.Now, () =>
        {
            link.InFlight--;
            receiver.Clock.Run(() => receiver.Listener?.OnMessage(message));
        });
    }

    private void CountTraffic(LinkState link, in Message message)
    {
        long second = world.Now / NodeWorld.Second;
        (link.Second, link.Messages) = (second, second == link.Second ? link.Messages + 1 : 1);
        if (link.Messages > MaxMessagesPerSecond && !IsBurstExpected)
        {
            world.Violate("N7 bounded traffic", $"node {message.From} sent node {message.To} {link.Messages} messages in a second");
        }
    }

    private sealed class LinkState
    {
        public long CutUntil { get; set; }

        public long LastArrival { get; set; }

        public int InFlight { get; set; }

        public long Second { get; set; }

        public int Messages { get; set; }
    }

    private sealed class Endpoint(NodeNetwork network, NodeId id, NodeProcessClock clock) : IRaftTransport
    {
        public NodeProcessClock Clock => clock;

        public ITransportListener? Listener { get; private set; }

        public void Start(ITransportListener listener) => Listener = listener;

        public void Send(in Message message) => network.Send(this, message with { From = id });

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }
}
