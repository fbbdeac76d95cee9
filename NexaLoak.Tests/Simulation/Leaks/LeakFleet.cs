using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Features.Containment;
using NexaLoak.Orchestrator.Features.Subscriptions;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Containment;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Xray.Presets;
using NexaLoak.Tests.Simulation.Fleet;
using NUnit.Framework;

namespace NexaLoak.Tests.Simulation.Leaks;

/// <summary>A simulated fleet of three voters and five provisioned servers, whose users are older than a week.</summary>
internal sealed class LeakFleet : IDisposable
{
    private const int UsersPerCommand = 500;

    private readonly OperatorApi _api;
    private readonly ServerAgents _agents;
    private (FleetData? State, string[] Servers, string[] Addresses) _listed = (null, [], []);
    private int _added;

    public LeakFleet(int seed, int users, bool hidesDomain = true, int spares = 0)
    {
        World = new World(new FleetScenario(seed, Days: 30, Servers: 8) { Spares = spares });
        World.Log.OnAccepted = new RemovalCheck(World).OnAccepted;
        var model = new UserModel(World);
        (_api, _agents) = (new OperatorApi(World), new ServerAgents(World));
        Operator = new OperatorModel(World, model, new UserApps(World, model), _api);
        Operator.Configs.OrdersPerDay = (int)FleetContainment.None.AddressesPerDay;
        Operator.Founding.Begin();
        while (!World.IsFounded)
        {
            Assert.That(World.Now, Is.LessThan(TimeSpan.FromHours(1)));
            Run(MinStep);
        }

        Leader.Request(new Command { RemoveUsers = new RemoveUsers { Names = { Fleet.Users.Users.Keys } } });
        if (hidesDomain)
        {
            var reality = new RealityOptions("www.example.net:443", ["www.example.net"], ["0123"], "/first", "1.0.0");
            Call(VpnOperations.SetTemplate, new() { ["content"] = PresetTemplates.Reality([], reality, 443), ["force"] = true });
        }

        AddUsers(users);
        Run(TimeSpan.FromHours(1));
        World.Now += TimeSpan.FromDays(9);
        Run(TimeSpan.FromMinutes(1));
    }

    /// <summary>How long the fleet takes for each of its reactions.</summary>
    public TimeSpan MinStep { get; set; } = TimeSpan.FromSeconds(4);

    public World World { get; }

    public OperatorModel Operator { get; }

    public FleetData Fleet => World.Fleet;

    public NodeProcess Leader => World.Log.Leader!.Process!;

    public void Dispose() => World.Dispose();

    public void Call(ApiOperation operation, JsonObject fields) => _api.Call(operation, fields);

    public void Enable(int usersPerServer = 0) =>
        Call(ContainmentOperations.Update, new() { ["enabled"] = true, ["usersPerServer"] = usersPerServer });

    /// <returns>The last of them.</returns>
    public FleetUser AddUsers(int count)
    {
        foreach (int[] serials in Enumerable.Range(_added, count).Chunk(UsersPerCommand))
        {
            IEnumerable<UserRecord> users = serials.Select(serial => new UserRecord
            {
                Name = $"u{serial}",
                Id = new Guid(serial, 1, 0, new byte[8]).ToString(),
            });
            World.Log.Exchange();
            Leader.Request(
                new Command
                {
                    SaveUsers = new SaveUsers { Users = { users }, AreNew = true },
                }
            );
        }

        _added += count;
        return Fleet.Users.Users[$"u{_added - 1}"];
    }

    /// <summary>The addresses in a user's subscription, in any order, without the cost of writing it.</summary>
    public string[] SubscriptionOf(FleetUser user) => List(Disclosure.ToSubscription(Fleet, user.Number), user);

    /// <summary>The same without the public servers that a user has as a fallback.</summary>
    public string[] AddressesOf(FleetUser user) => List(Disclosure.ToUser(Fleet, user.Number), user);

    public void Block(string address)
    {
        World.Censor.Banned.Add(address);
        World.Disturb($"the censor blocks {address}");
    }

    /// <param name="time">For how long.</param>
    /// <param name="beforeStep">Gets the time of the next step, until which nothing changes.</param>
    /// <param name="afterStep">Sees the result.</param>
    public void Run(TimeSpan time, Action<TimeSpan>? beforeStep = null, Action? afterStep = null)
    {
        for (TimeSpan end = World.Now + time; World.Now < end; )
        {
            // Steps grow while nothing changes. Waiting users are served as time passes.
            TimeSpan max = Fleet.Containment.WaitingUsers > 0 ? TimeSpan.FromMinutes(15) : TimeSpan.FromHours(3);
            TimeSpan step = TimeSpan.FromTicks(Math.Clamp(3 * (World.Now - World.ChangedAt).Ticks, MinStep.Ticks, max.Ticks));
            TimeSpan next = new[] { World.Now + step, World.NextEvent ?? end, end }.Min();
            beforeStep?.Invoke(next);
            World.Now = next;
            World.Log.Exchange();
            World.RunDueEvents();
            World.Log.Elect();
            World.Log.Exchange();
            World.RunNodes(_agents.Report);
            Operator.Visit();
            afterStep?.Invoke();
        }

        Assert.That(World.Violation, Is.Null);
    }

    private string[] List(FleetData view, FleetUser user)
    {
        // Users with neighboring numbers mostly have the same servers.
        if (!ReferenceEquals(Fleet, _listed.State) || !view.Nodes.Keys.SequenceEqual(_listed.Servers))
        {
            _listed = (
                Fleet,
                [.. view.Nodes.Keys],
                [.. ServerOrder.For(view, user, "", "", World.UnixMs).Select(server => server.Node.Address)]
            );
        }

        return _listed.Addresses;
    }
}
