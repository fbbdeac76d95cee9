using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using NexaLoak.Orchestrator;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.ControlChannel.Takeovers;
using NexaLoak.Orchestrator.Features.Traffic;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Hosting;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Tests.Simulation.Fleet;

/// <summary>One running node, built from the production modules. A restart loses it, and keeps the <see cref="Server"/>.</summary>
internal sealed class NodeProcess
{
    private static readonly TimeSpan UnorderedStart = TimeSpan.FromMinutes(1);

    private readonly World _world;
    private readonly Server _server;
    private readonly SystemClock _system;
    private readonly ControllerDriver[] _local;
    private readonly ControllerDriver[] _leading;
    private ulong? _term;
    private FleetView? _announced;

    public NodeProcess(World world, Server server)
    {
        (_world, _server, _system) = (world, server, new SystemClock(world, server));
        Clock = new FleetClock(_system);
        Internals.WaitersOf(server.Replica) = new TaskCompletionSource();
        var services = new ServiceCollection();
        NodeConfiguration configuration = NodeEnvironment.ConfigurationOf(world, server).Located(new ServerNetwork(world, server));
        NodeServices.AddFeatures(services, configuration.For(server.Standing), server.Standing, Clock);
        Services = services
            .ReplaceProviders(world, server)
            .ReplaceNetwork(world, server, server.Standing.Votes)
            .ReplaceMachine(server)
            .BuildServiceProvider();
        (Proposer, Description) = (Get<FleetProposer>(), Get<NodeDescription>());
        Book = new TrafficBook(server.TrafficFile, (ulong)Proposer.NowUnixMs, saved => server.TrafficFile = saved);
        Controllers =
        [
            .. from service in services
            where service.ServiceType == typeof(IHostedService)
            let type = service.ImplementationFactory?.Method.ReturnType
            where typeof(Controller).IsAssignableFrom(type) && !ExemptControllers.Reasons.ContainsKey(type)
            select (Controller)service.ImplementationFactory!(Services),
        ];
        ILookup<bool, ControllerDriver> drivers = Controllers.ToLookup(
            one => one is LeaderController,
            one => new ControllerDriver(world, one)
        );
        (_local, _leading) = ([.. drivers[false]], [.. drivers[true]]);
    }

    public IServiceProvider Services { get; }

    public IReadOnlyList<Controller> Controllers { get; }

    public FleetClock Clock { get; }

    public FleetProposer Proposer { get; }

    public NodeDescription Description { get; }

    public OwnAddress Address => field ??= Get<OwnAddress>();

    public TrafficBook Book { get; }

    private ulong? LeadingTerm =>
        _server.Fork is { Leads: true } fork ? fork.Term
        : _world.Log.Leader == _server ? _world.Log.Term
        : null;

    public T Get<T>()
        where T : notnull => Services.GetRequiredService<T>();

    /// <summary>Runs the controllers that need no leadership.</summary>
    public void Follow()
    {
        StepDownIfDeposed();

        // Controllers have timers of their own, so the first reports of the founders arrive in any order.
        foreach (ControllerDriver driver in _local)
        {
            if (_world.Now > UnorderedStart || _world.Random.Next(2) == 0)
            {
                driver.Step(term: 0);
            }
        }

        if (Get<IHostApplicationLifetime>().ApplicationStopping.IsCancellationRequested)
        {
            _server.Restart();
            return;
        }

        if (_world.Log.Leader != _server)
        {
            Resume();
        }
    }

    /// <summary>Runs the leader's controllers.</summary>
    public void Lead()
    {
        StepDownIfDeposed();
        // A leader's controllers start after a read barrier, which fails while the node is fenced.
        if (Get<TakeoverFence>().IsClosed)
        {
            Resume();
            return;
        }

        _term = LeadingTerm;
        foreach (ControllerDriver driver in _leading.TakeWhile(_ => LeadingTerm is not null))
        {
            driver.Step(_term!.Value);
        }

        Resume();
    }

    /// <summary>Sends a command as an API request at this node does, on this node's replica.</summary>
    public bool Request(Command command)
    {
        try
        {
            Get<FleetUpdates>().SendAsync(command, CancellationToken.None).Finish();
            return true;
        }
        catch (OperatorException refusal)
        {
            _world.Note($"{command.KindCase} is refused: {refusal.Message}");
            return false;
        }
    }

    private void StepDownIfDeposed()
    {
        if (_term is { } term && term != LeadingTerm)
        {
            Array.ForEach(_leading, driver => driver.StepDown(term));
            _term = null;
        }
    }

    /// <summary>Continues the passes that wait for the state or for a time.</summary>
    private void Resume()
    {
        StepDownIfDeposed();
        if (!ReferenceEquals(_announced, _server.Replica.View))
        {
            _announced = _server.Replica.View;
            Interlocked.Exchange(ref Internals.WaitersOf(_server.Replica), new TaskCompletionSource())!.SetResult();
        }

        _system.FireTimers();
    }
}
