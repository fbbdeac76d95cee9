using System.Net;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Features.Bans.Connections;
using NexaLoak.Orchestrator.Features.Edge;
using NexaLoak.Orchestrator.Features.Users;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Features.Vpn.Keys;
using NexaLoak.Orchestrator.Fleet.Bans;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Up.Stages;
using NexaLoak.Orchestrator.Xray.Presets;
using NexaLoak.Tests.Simulation.Fleet;
using NUnit.Framework;

namespace NexaLoak.Tests.Simulation.Blocks;

/// <summary>A fleet, a censor and users with old subscriptions. After the setup, the operator does nothing.</summary>
internal sealed class BlockRun : IDisposable
{
    private const int AppCount = 12;

    private static readonly TimeSpan MinStep = TimeSpan.FromSeconds(8);
    private static readonly TimeSpan Failover = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan FreezeFailover = TimeSpan.FromMinutes(2);

    // As PathUseReporter at its slowest.
    private static readonly TimeSpan CountDelay = TimeSpan.FromSeconds(150);

    private readonly BlockScenario _scenario;
    private readonly ServerAgents _agents;
    private readonly WasteCheck _waste;
    private readonly List<CensoredApp> _apps = [];
    private readonly Dictionary<Server, int> _counted = [];

    public BlockRun(BlockScenario scenario, BlockScore? score = null)
    {
        (_scenario, Score) = (scenario, score ?? new BlockScore());
        World = new World(
            new FleetScenario(scenario.Seed, Days: 0, scenario.Servers)
            {
                HasCloud = scenario.Equipment == BlockScenario.Setup.GlobalpingAndProvider,
                SpareAddresses = scenario.Equipment == BlockScenario.Setup.GlobalpingAndSpares ? 1 : 0,
            }
        );
        (_agents, _waste, Globalping) = (new ServerAgents(World), new WasteCheck(World), new SimulatedGlobalping(World));
        World.Log.OnAccepted = new RemovalCheck(World).OnAccepted;
        World.Log.OnAccepted += _waste.OnAccepted;
        World.Censor.Observers.AddRange(
            Enumerable.Range(0, scenario.CensoredNetworks).Select(index => new InsideObserver(World, index, Observer.Globalping, _ => { }))
        );
        Array.ForEach(scenario.Countries.Split(','), country => Globalping.Service.AddCountry(country, scenario.ProbeNetworks));
        Found();
        InstallApps();
    }

    public World World { get; }

    public SimulatedGlobalping Globalping { get; }

    public BlockScore Score { get; }

    public NodeProcess Leader => World.Log.Leader!.Process!;

    public bool AreAllOnline => _apps.TrueForAll(app => app.Success == 1);

    public string Timeline => new FleetResult(World.Scenario, World.Violation, World.Timeline, World.Seen, 0, 0).Describe();

    public void Dispose()
    {
        Globalping.Dispose();
        World.Dispose();
    }

    /// <summary>Runs until the time is over or the condition holds, and returns how long that took.</summary>
    public TimeSpan Run(TimeSpan time, Func<bool>? until = null)
    {
        TimeSpan start = World.Now;
        while (World.Now < start + time && World.Violation is null && until?.Invoke() is not true)
        {
            Step(new[] { World.Now + NextStep(), World.NextEvent ?? TimeSpan.MaxValue, start + time }.Min());
        }

        return World.Now - start;
    }

    // Steps delay what is due, so they stay short while it matters. The hour before an event spends the usual quota.
    private TimeSpan NextStep()
    {
        TimeSpan quiet = World.Now - World.ChangedAt;
        TimeSpan idle = (World.NextEvent ?? World.Now) - World.Now - TimeSpan.FromHours(1);
        return Globalping.IsMeasuring ? SimulatedGlobalping.TestTimeout
            : quiet == TimeSpan.Zero ? MinStep
            : quiet < TimeSpan.FromMinutes(1) ? TimeSpan.FromSeconds(26)
            : !AreAllOnline && quiet < TimeSpan.FromMinutes(20) ? TimeSpan.FromMinutes(1)
            : World.Censor.Active.Count > 0 || World.Now - World.DisturbedAt < TimeSpan.FromHours(1) ? TimeSpan.FromMinutes(4)
            : TimeSpan.FromMinutes(Math.Clamp(idle.TotalMinutes, 4, TimeSpan.MinutesPerDay / 4));
    }

    private void Step(TimeSpan next)
    {
        _apps.ForEach(app => Count(app, app.Success * (next - World.Now), next - World.Now));
        World.Now = next;
        World.Log.Exchange();
        _waste.Step();
        World.RunDueEvents();
        World.Log.Elect();
        World.Log.Exchange();
        Globalping.Step();
        World.RunNodes(_agents.Report);
        _apps.FindAll(app => app.Step()).ForEach(app => Count(app, -FailoverOf(app), TimeSpan.Zero));
        World.Servers.ForEach(CountUsers);
        World.Servers.ForEach(ReportStalls);
    }

    // As ConnectionReporter, without the reports that have nothing to say.
    private void ReportStalls(Server server)
    {
        if (World.Fleet.Bans.Uses.GetValueOrDefault(server.Name) is { Networks.IsEmpty: false })
        {
            server.Process?.Get<ConnectionReporter>().Report();
        }
    }

    private TimeSpan FailoverOf(CensoredApp app) =>
        World.Censor.Active.Exists(block => block.Network == app.Network && block.Cause == BlockCause.Freeze) ? FreezeFailover : Failover;

    private void Count(CensoredApp app, TimeSpan online, TimeSpan length) =>
        Score.Add(World.Censor.Active.FindAll(block => block.Network == app.Network), Globalping.HasProbesIn(app.Network), online, length);

    private void CountUsers(Server server)
    {
        int users = _scenario.UsersPerApp * _apps.Count(app => app.Path is { } path && server.Addresses.Contains(path.Address));
        if (users != _counted.GetValueOrDefault(server))
        {
            _counted[server] = users;
            var report = new Command { ReportPathUse = new ReportPathUse { Users = (uint)users } };
            World.After(CountDelay, () => server.Process?.Proposer.TryForward(report));
        }
    }

    private void Found()
    {
        var api = new OperatorApi(World);
        var configs = new OperatorConfigs(World)
        {
            Observers = _scenario.HasObserver ? ObserverOffer.ConfigFor(_scenario.Countries) : "{ \"observers\": [] }",
            HasDefaultRates = true,
        };
        var founding = new Founding(World, new UserModel(World), api, configs);
        founding.Begin();
        while (!World.IsFounded)
        {
            Assert.That((World.Violation, World.Now.TotalHours < 1), Is.EqualTo(((Violation?)null, true)));
            Run(MinStep);
            founding.Advance();
        }

        RealityOptions preset = RealityOptions.From(JsonNode.Parse(VpnTemplates.First)!.AsObject()) with { HasReserves = true };
        api.Call(VpnOperations.SetTemplate, new() { ["content"] = PresetTemplates.Reality([], preset, EngineModel.Settings.Port) });
        Run(TimeSpan.FromMinutes(10));
        new OperatorAddresses(World, api).KeepSpares();
        if (_scenario.Equipment == BlockScenario.Setup.EntryServer)
        {
            Server entry = OperatorModel.JoinByHand(World);
            World.Censor.DomesticServer = entry.Number;
            api.Call(EntryOperations.Enable, new() { ["name"] = entry.Name });
            Run(TimeSpan.FromMinutes(10));
        }
    }

    private void InstallApps()
    {
        UserRecord[] users =
        [
            .. from serial in Enumerable.Range(0, AppCount * Math.Max(1, _scenario.UsersPerApp))
            select new UserRecord { Name = $"u{serial}", Id = new Guid(serial, 1, 0, new byte[8]).ToString() },
        ];
        Leader.Request(
            new Command
            {
                SaveUsers = new SaveUsers { Users = { users }, AreNew = true },
            }
        );
        Run(TimeSpan.FromMinutes(1));
        foreach ((int index, UserRecord user) in users.Take(AppCount).Index())
        {
            var url = new Uri(Leader.Get<UserService>().Get(user.Name).SubscriptionUrl!);
            int network = index % _scenario.CensoredNetworks;
            _apps.Add(new CensoredApp(World, url, network, IPAddress.Parse($"21.{network}.0.{index + 1}")));
            _apps[^1].Install();
        }

        Assert.That(AreAllOnline, Is.True);
    }
}
