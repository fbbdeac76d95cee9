namespace NexaLoak.Tests.Simulation.Fleet;

/// <summary>Runs one scenario on the calling thread.</summary>
internal sealed class FleetRun
{
    private const int StepFactor = 3;

    private static readonly TimeSpan MinStep = TimeSpan.FromSeconds(4);

    // The state forgets an observer after a day without a report.
    private static readonly TimeSpan MaxStep = TimeSpan.FromHours(12);
    private static readonly TimeSpan BrowsingInterval = TimeSpan.FromHours(3);
    private static readonly TimeSpan Calm = TimeSpan.FromHours(3);
    private static readonly TimeSpan SettlingLimit = TimeSpan.FromDays(4);

    private readonly World _world;
    private readonly UserModel _users;
    private readonly UserApps _apps;
    private readonly OperatorModel _operator;
    private readonly FaultInjector _injector;
    private readonly ServerAgents _agents;
    private readonly FleetChecks _checks;
    private TimeSpan _browsedAt;
    private int _steps;

    private FleetRun(World world)
    {
        _world = world;
        _users = new UserModel(world);
        _apps = new UserApps(world, _users);
        var api = new OperatorApi(world);
        _operator = new OperatorModel(world, _users, _apps, api);
        _injector = new FaultInjector(world, _users, _operator);
        _agents = new ServerAgents(world);
        _checks = new FleetChecks(world, _users, _apps, _operator, new AccessCheck(world, _apps, api));
        world.Log.OnAccepted = new RemovalCheck(world).OnAccepted;
        world.Log.OnAccepted += new AddressCheck(world).OnAccepted;
    }

    public static FleetResult Run(FleetScenario scenario) => Run(scenario, _ => { });

    /// <summary>Lets a test schedule events of its own first.</summary>
    public static FleetResult Run(FleetScenario scenario, Action<World> prepare) => Run(scenario, (world, _) => prepare(world));

    /// <summary>The same for a test that also acts as the operator.</summary>
    public static FleetResult Run(FleetScenario scenario, Action<World, OperatorModel> prepare)
    {
        using var world = new World(scenario);
        var run = new FleetRun(world);
        prepare(world, run._operator);
        try
        {
            run.Execute();
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            world.Fail(Invariant.NoControllerFails, error.ToString());
        }

        return new FleetResult(scenario, world.Violation, world.Timeline, world.Seen, world.Log.History, run._steps);
    }

    private void Execute()
    {
        _operator.Founding.Begin();
        foreach (Fault fault in _world.Scenario.Faults)
        {
            _world.After(fault.At, () => _injector.Inject(fault));
        }

        while (_world.Violation is null && (_world.Now.TotalDays < _world.Scenario.Days || _world.NextEvent is not null))
        {
            Step();
            if (_world.Now >= _world.Scenario.EndsAt)
            {
                return;
            }
        }

        // A fleet that has recovered must also still react.
        Settle();
        foreach (FaultKind kind in (FaultKind[])[FaultKind.Overuse, FaultKind.Ban, FaultKind.Crash])
        {
            var probe = new Fault(_world.Now, kind, FaultTarget.Any, _world.Random.Next(), TimeSpan.Zero, IsPermanent: true);
            _world.After(MinStep, () => _injector.Inject(probe));
            Settle();
        }

        _world.Log.CheckSnapshot();
    }

    private void Settle()
    {
        TimeSpan deadline = _world.Now + SettlingLimit;
        while (
            _world.Violation is null
            && (_world.NextEvent is not null || _checks.Unsettled is not null || _world.Now - _world.DisturbedAt < Calm)
        )
        {
            Step();
            if (_world.Now > deadline)
            {
                _world.Fail(Invariant.FleetSettles, $"The fleet has not settled in {SettlingLimit.Days} days. {_checks.Unsettled}");
            }
        }
    }

    /// <summary>Steps grow with the time since the last change, so a timeout fires up to four times as late.</summary>
    private void Step()
    {
        long longest = Math.Max(MinStep.Ticks, Math.Min(MaxStep.Ticks, _checks.MaxStep.Ticks));
        TimeSpan next =
            _world.Now
            + TimeSpan.FromSeconds(
                Math.Clamp(StepFactor * (_world.Now - _world.ChangedAt).Ticks, MinStep.Ticks, longest) / TimeSpan.TicksPerSecond
            );
        _world.Now = _world.NextEvent < next ? _world.NextEvent.Value : next;
        _steps++;

        ReplicatedLog log = _world.Log;
        log.Exchange();
        _world.Servers.FindAll(server => !server.ServesLatest).ForEach(server => server.TroubledAt = _world.Now);
        _apps.Update();
        long changes = _world.Changes;
        _world.RunDueEvents();
        _world.Servers.ForEach(server => server.Installer.Step());
        log.Elect();
        ExchangeIfChanged();
        _world.RunNodes(() =>
        {
            _agents.Report();
            Browse();
        });
        _operator.Visit();
        ExchangeIfChanged();
        _checks.Run();

        void ExchangeIfChanged()
        {
            if (changes != _world.Changes)
            {
                log.Exchange();
                changes = _world.Changes;
            }
        }
    }

    private void Browse()
    {
        if (_world.Now - _browsedAt >= BrowsingInterval)
        {
            _browsedAt = _world.Now;
            _users.Browse();
        }

        _users.Report();
    }
}
