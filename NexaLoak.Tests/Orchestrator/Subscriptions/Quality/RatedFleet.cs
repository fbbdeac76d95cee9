using System.Net;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Bans.Connections;
using NexaLoak.Orchestrator.Features.Subscriptions;
using NexaLoak.Orchestrator.Features.Subscriptions.Quality;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Monitoring.Vitals;
using NexaLoak.Orchestrator.Fleet.Subscriptions.Quality;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Subscriptions.Quality;

/// <summary>Healthy servers n1, n2 and so on, with the production code from their TCP counters to each user's order.</summary>
internal sealed class RatedFleet
{
    public const string Network = "21.0.0.0/16";

    private readonly Dictionary<string, (QualityCensus Census, List<TcpStatistics> Connections)> _servers = [];
    private ServerRater _rater = new();

    public RatedFleet(int servers = 3)
    {
        var state = new FleetState();
        state.Send(FleetBuilder.Agree());
        for (int node = 1; node <= servers; node++)
        {
            state.Send(FleetBuilder.Register(node), (ulong)node);
            state.Send(FleetBuilder.Judge(node, NodeHealth.Healthy, ControlState.Reachable));
            _servers[$"n{node}"] = (new QualityCensus(NetworkTable.None), []);
        }

        State = state.View.Fleet;
    }

    public FleetData State { get; set; }

    public long NowUnixMs { get; private set; } = FleetBuilder.Time;

    public int RatingCommands { get; private set; }

    /// <summary>A client with a good line, by default in <see cref="Network"/>.</summary>
    public static ClientLine Client(int number, int network = 0) => new(new IPAddress([21, (byte)network, (byte)number, 2]));

    public static FleetUser User(int number) =>
        new()
        {
            Name = $"user{number}",
            Number = (ulong)number,
            Id = "",
        };

    public void Add(string server, IEnumerable<TcpStatistics> connections) => _servers[server].Connections.AddRange(connections);

    public void SetLoad(string server, double share)
    {
        ServerVitals vitals = ServerVitals.From(new ReportVitals { Processor = (uint)(1_000 * Math.Min(1, share)) }, NowUnixMs);
        State = State with { Vitals = State.Vitals.SetItem(server, vitals) };
    }

    public void ChangeLeader() => _rater = new ServerRater();

    /// <summary>Lets time pass. Before each report and rating, the clients do what the action says.</summary>
    public void Run(TimeSpan duration, Action? clients = null)
    {
        for (TimeSpan passed = TimeSpan.Zero; passed < duration; passed += QualityReporter.Period)
        {
            clients?.Invoke();
            NowUnixMs += (long)QualityReporter.Period.TotalMilliseconds;
            foreach ((string name, (QualityCensus census, List<TcpStatistics> connections)) in _servers)
            {
                census.Add(connections, address => ClientAddresses.IsClient(State, address));
                connections.Clear();
                Apply(QualityCommands.Report(State, census.EndPeriod(), new CommandOrigin(State.Nodes[name].RaftId, 1, NowUnixMs)));
            }

            if (_rater.Next(State, NowUnixMs) is { } changes)
            {
                RatingCommands++;
                Apply(QualityCommands.Rate(State, changes));
            }
        }
    }

    public ServiceClass ClassOf(string server, string network = Network) => State.QualityOf(server).ClassIn(network);

    public string[] OrderOf(int user, string network = Network, bool hasFailover = true) =>
        [.. ServerOrder.For(State, User(user), network, "", NowUnixMs, hasFailover).Select(server => server.Node.Name)];

    private void Apply(Transition transition)
    {
        (State, CommandReply reply) = transition;
        if (!reply.Accepted)
        {
            Assert.Fail(reply.Reason);
        }
    }
}
