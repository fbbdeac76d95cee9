using NexaLoak.Orchestrator.Features.Bans;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Bans;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;

namespace NexaLoak.Tests.Orchestrator.Bans;

/// <summary>A fleet of healthy servers and those who look at them, without a network: rounds are told by the test, and the leader judges after each.</summary>
internal sealed class BannedFleet
{
    private ulong _round;

    public BannedFleet(int servers = 5)
    {
        State.Send(FleetBuilder.Agree());
        for (int node = 1; node <= servers; node++)
        {
            State.Send(FleetBuilder.Register(node), (ulong)node);
            State.Send(FleetBuilder.Judge(node, NodeHealth.Healthy, ControlState.Reachable));
        }
    }

    public FleetState State { get; } = new();

    public BanRules Rules { get; set; } = new();

    public FleetData Fleet => State.View.Fleet;

    /// <summary>Servers that are to be out of the domain, by number.</summary>
    public IEnumerable<int> Banned => Fleet.Nodes.Values.Where(Fleet.Bans.IsStanding).Select(node => int.Parse(node.Name[1..], System.Globalization.CultureInfo.InvariantCulture));

    public Ban? BanOf(int node) => Fleet.Bans.Of(Fleet.Nodes[$"n{node}"]);

    /// <summary>One round of several observers, each in a network of its own, who all find the same.</summary>
    public void Round(IEnumerable<string> observers, params int[] unreached)
    {
        _round++;
        foreach (string observer in observers)
        {
            Tell(observer, ReachClass.Dark, unreached);
        }

        Judge();
    }

    /// <summary>What one observer found in the present round.</summary>
    public void Tell(string observer, ReachClass reach, params int[] unreached) => State.Send(Report(observer, reach, _round, unreached));

    public Command Report(string observer, ReachClass reach, ulong round, params int[] unreached) => new()
    {
        ReportReach = new ReportReach
        {
            Observer = observer,
            Source = "url",
            Network = observer,
            Country = "XX",
            Round = round,
            ReachesSome = unreached.Length < Fleet.Nodes.Count,
            Sights =
            {
                Enumerable.Range(1, Fleet.Nodes.Count).Select(node => new ReachSight
                {
                    Node = $"n{node}", Address = FleetBuilder.Address(node), Reach = unreached.Contains(node) ? reach : ReachClass.Ok, Evidence = "answers 0",
                }),
            },
        },
    };

    /// <summary>Has the leader judge until nothing changes.</summary>
    public void Judge(long laterMs = 0)
    {
        foreach (JudgeBan verdict in BanJudge.Judge(Fleet, Rules, FleetBuilder.Time + laterMs))
        {
            State.Send(new Command { JudgeBan = verdict });
        }
    }
}
