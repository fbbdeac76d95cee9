using System.Collections.Immutable;
using Google.Protobuf;
using Microsoft.Extensions.Logging.Abstractions;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Upgrades;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Membership;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Upgrades;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Upgrades;

/// <summary>The planner and the servers' trials. The planner has no memory, so each decision is that of a new leader.</summary>
[Parallelizable(ParallelScope.All)]
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class StagedUpgradeTests : IDisposable
{
    private static readonly string Hash = new('a', 64);
    private static readonly CheckResult Passed = new("tls", "http://site.test/");
    private static readonly TimeSpan Tick = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Ample = TimeSpan.FromMinutes(6);

    private readonly FakeLog _log = new();
    private readonly ManualTimeProvider _time = new();
    private readonly Dictionary<int, UpgradingServer> _servers = [];
    private readonly List<int> _installed = [];

    public enum Fault
    {
        Down,
        Crashed,
        Requests,
        Silent,
    }

    private long Now => _time.GetUtcNow().ToUnixTimeMilliseconds();

    // With the package that each server reports in its profile.
    private FleetData Fleet =>
        _log.State.View.Fleet.Nodes.Values.Aggregate(_log.State.View.Fleet, (fleet, node) =>
            fleet with
            {
                Nodes = fleet.Nodes.SetItem(
                    node.Name,
                    node with
                    {
                        Profile = node.Profile with { Package = _servers[(int)node.RaftId].Folder.Confirmed },
                    }
                ),
            }
        );

    private IEnumerable<int> RolledBack => _servers.Keys.Where(id => _servers[id].RollsBack);

    private Verdict Finding => UpgradeFindings.Of(Fleet, Now).Single();

    public void Dispose() => _servers.Values.ToList().ForEach(server => server.Dispose());

    [Test]
    public void A_bad_package_reaches_one_server([Range(1, 3)] int servers, [Values] Fault fault)
    {
        Begin(servers);
        Run(Ample, id => Break(id, fault));

        Assert.That(RolledBack, Is.EqualTo([Math.Min(servers, 2)]).And.EqualTo(_installed));
        Assert.That(Finding.Level, Is.EqualTo(VerdictLevel.NeedsYou));
        Assert.That(Finding.Doing, Does.Contain($"n{_installed[0]} stopped serving after the upgrade"));
    }

    [Test]
    public void An_overloaded_server_is_upgraded_last()
    {
        Begin(servers: 3);
        Send(new Command { ReportOverload = new() { IsOverloaded = true } }, proposer: 2);
        Run(Ample);

        Assert.That(_installed, Is.EqualTo([3, 1, 2]));
    }

    [Test]
    public void A_package_that_fails_only_on_the_old_or_the_new_leader_is_rolled_back_there([Values(1, 2)] int leader, [Values] Fault fault)
    {
        Begin(3);
        Run(Ample, id =>
        {
            if (id == 1)
            {
                Break(leader, fault);
            }
        });

        Assert.That(_installed, Is.EqualTo([2, 3, 1]));
        Assert.That(RolledBack, Is.EqualTo([leader]));
        Assert.That(Finding.Doing, Does.Contain($"n{leader} stopped serving after the upgrade"));
    }

    [Test]
    public void A_server_that_fails_after_its_turn_and_after_an_election_stops_the_upgrade()
    {
        Begin(3);
        Run(PackageTrial.Steady + (2 * Tick));
        _servers[2].Raft.Alter(status => status with { IsReady = false });
        Run(3 * Tick);
        Break(2, Fault.Down);
        Run(Ample);

        Assert.That(_installed, Is.EqualTo([2, 3]));
        Assert.That(RolledBack, Is.EqualTo([2]));
    }

    [Test]
    public void The_trial_of_an_entry_server_waits_for_the_check_of_its_proxy()
    {
        Begin(2);
        Send(new Command { SetVoters = new SetVoters { RaftIds = { 1 } } });
        Send(
            new Command
            {
                SetEntry = new SetEntry { Name = "n2", IsEntry = true },
            }
        );
        Send(new Command { ReportChecks = new ReportChecks { Results = { new CheckResult("", "edge proxy").ToRecord() } } }, 2);
        Run(PackageTrial.Steady);
        Break(2, Fault.Down);
        Run(Ample);

        Assert.That(RolledBack, Is.EqualTo([2]).And.EqualTo(_installed));
    }

    [Test]
    public void A_server_without_a_quorum_rolls_back_although_the_state_calls_it_healthy()
    {
        Begin(2);
        Run(Ample, id => _servers[id].Raft.Alter(status => status with { IsReady = false }));
        Assert.That(RolledBack, Is.EqualTo([2]).And.EqualTo(_installed));
    }

    [Test]
    public void A_package_that_breaks_the_requests_of_a_server_that_counts_as_down_is_rolled_back(
        [Values(Fault.Down, Fault.Crashed)] Fault earlier
    )
    {
        Begin(1);
        Break(1, earlier);
        Run(Ample, id => Break(id, Fault.Requests));

        Assert.That(RolledBack, Is.EqualTo([1]));
        Assert.That(Finding.Doing, Does.Contain("n1 stopped serving after the upgrade: its requests fail"));
    }

    [Test]
    public void A_server_that_did_not_serve_comes_last_and_blocks_nothing([Values(Fault.Down, Fault.Crashed, Fault.Requests)] Fault fault)
    {
        Begin(3);
        Break(2, fault);
        Run(Ample, id =>
        {
            if (id == 2 && fault is Fault.Down)
            {
                Break(2, Fault.Crashed);
            }
        });

        Assert.That(_installed, Is.EqualTo([3, 1, 2]));
        Assert.That(RolledBack, Is.Empty);
        Assert.That(Fleet.Rollout!.State, Is.EqualTo(RolloutState.Installed));
    }

    [Test]
    public void The_last_server_that_users_can_reach_comes_last()
    {
        Begin(3);
        Send(
            new Command
            {
                SettleBan = new SettleBan { Name = "n1", IsBanned = true },
            }
        );
        Send(new Command { DrainNode = new DrainNode { Name = "n3" } });
        Run(Ample);

        Assert.That(_installed, Is.EqualTo([3, 1, 2]));
    }

    [Test]
    public void Check_targets_that_were_unreachable_do_not_excuse_a_closed_port()
    {
        Begin(1);
        Break(1, Fault.Requests);
        Run(Ample, id => Break(id, Fault.Down));
        Assert.That(RolledBack, Is.EqualTo([1]));
    }

    [Test]
    public void Neither_a_slow_restart_nor_an_outage_after_the_upgrade_causes_a_rollback()
    {
        Begin(2);
        Run(StagedChange.Limit - Tick, id => Break(id, Fault.Crashed));
        Assert.That(Finding.Doing, Does.Contain("The upgrade has interrupted n2"));
        Send(FleetBuilder.Judge(2, NodeHealth.Healthy, ControlState.Reachable));
        Run(Ample);
        Break(2, Fault.Silent);
        Run(Ample);

        Assert.That(RolledBack, Is.Empty);
        Assert.That(Fleet.Rollout!.State, Is.EqualTo(RolloutState.Installed));
    }

    [Test]
    public void Only_the_upgrade_is_blamed_for_an_outage_in_its_turn()
    {
        Begin(2);
        Run(StagedChange.Limit - Tick, id => Break(id, Fault.Down));
        FleetData fleet = Fleet with { DocumentUses = Fleet.DocumentUses.SetItem("n2", new(1, "bind: permission denied")) };
        var view = new NodeView
        {
            Name = "n1",
            Members = ImmutableSortedDictionary<ulong, string>.Empty,
            NowUnixMs = Now,
            IsFresh = true,
        };

        Assert.That(
            FleetSummary
                .Of(fleet, view)
                .Problems.Select(finding => finding.Headline)
                .Where(text => text.Contains("n2", StringComparison.Ordinal)),
            Is.EqualTo([Finding.Headline])
        );
    }

    [Test]
    public void A_server_that_keeps_failing_briefly_does_not_pass()
    {
        Begin(2);
        for (int round = 0; round < 12; round++)
        {
            Run(PackageTrial.Steady - Tick);
            Send(FleetBuilder.JudgeService(2, isDown: round % 2 == 0));
        }

        Assert.That(RolledBack, Is.EqualTo([2]).And.EqualTo(_installed));
    }

    [Test]
    public void An_upgrade_does_not_wait_for_ever_for_an_unreachable_server()
    {
        Begin(3);
        Break(3, Fault.Silent);
        Assert.That(UpgradeFindings.Of(Fleet, Now + TimeSpan.MillisecondsPerHour).Single().Level, Is.EqualTo(VerdictLevel.NeedsYou));
        Run(Rollout.TurnLimit + Ample);

        Assert.That(Finding.Headline, Is.EqualTo("The upgrade to 2 has stopped"));
        Assert.That(Finding.Doing, Does.EndWith("cannot reach: n3."));
    }

    [Test]
    public void An_exit_node_sees_its_own_outage_after_its_turn_and_no_other_server([Values] Fault fault)
    {
        Begin(3);
        Run(2 * PackageTrial.Steady);
        Break(2, fault);
        FleetData own = Extract.For(Fleet, "n2");

        Assert.That((Fleet.Rollout!.Current, own.Rollout!.Current), Is.EqualTo(("n3", "")));
        Assert.That(StagedChange.Judge(own, own.Nodes["n2"], own.Rollout.TurnUnixMs, Now).Result, Is.EqualTo(TurnResult.Waiting));
    }

    [Test]
    public void Another_package_waits_for_the_server_that_is_installing_the_last_one([Values(1, 2)] int uploads)
    {
        Begin(3);
        Run(Tick, id => Break(id, Fault.Down));
        for (int upload = 0; upload < uploads; upload++)
        {
            Send(UpgradeCommands.ToCommand(Fleet, new BeginRollout { Hash = new string('b', 64), Version = "3" }));
        }

        FleetData decoded = FleetSnapshotCodec.Decode(FleetSnapshotCodec.Encode(_log.State.View)).Fleet;
        Assert.That(UpgradePlanner.Next(decoded, decoded.Rollout!, leader: 1, Now), Is.Null);
        Assert.That(Extract.For(decoded, "n3").Rollout!.Replaced, Is.Null);

        _time.Advance(Ample);
        Assert.That(UpgradePlanner.Next(decoded, decoded.Rollout!, leader: 1, Now)?.Next, Is.EqualTo("n3"));
    }

    [Test]
    public async Task After_a_rollback_the_next_package_waits_until_the_server_serves_or_the_limit_ends([Values] bool recovers)
    {
        Begin(1);
        using var data = new TempDirectory();
        (UpgradingServer server, var shelf) = (_servers[1], new PackageShelf(data.Path));
        string hash = await shelf.TakeInAsync(Stream.Null, CancellationToken.None);
        using var installer = new PackageInstaller(
            server.Folder,
            shelf,
            source: null!,
            new Standing(data.Path, isFounder: true, ""),
            server.Raft,
            _log.State,
            new FleetProposer(server.Raft, _time),
            _time,
            NullLogger<PackageInstaller>.Instance
        );
        Break(1, Fault.Down);
        server.Write("outcome", "failed its VPN service is down");
        Send(
            new Command
            {
                BeginRollout = new BeginRollout { Hash = hash, Version = "3" },
            }
        );
        Send(new Command { StepRollout = new StepRollout { Next = "n1" } });
        await Simulation.Fleet.Internals.ReconcileAsync(installer, CancellationToken.None);
        Assert.That(server.Folder.IsBusy, Is.False);

        if (recovers)
        {
            Send(FleetBuilder.JudgeService(1, isDown: false));
        }
        else
        {
            _time.Advance(StagedChange.Limit);
        }

        await Simulation.Fleet.Internals.ReconcileAsync(installer, CancellationToken.None);
        Assert.That(server.Folder.IsBusy, Is.True);
    }

    private void Begin(int servers)
    {
        _log.AddHealthyNodes(servers);
        Send(FleetBuilder.Agree());
        for (int id = 1; id <= servers; id++)
        {
            _servers[id] = new UpgradingServer(_log, id, _time);
            Send(new Command { ReportChecks = new ReportChecks { Results = { Passed.ToRecord() } } }, id);
        }

        Send(
            new Command
            {
                BeginRollout = new BeginRollout { Hash = Hash, Version = "2" },
            }
        );
    }

    private void Run(TimeSpan duration, Action<int>? onInstalled = null)
    {
        for (; duration > TimeSpan.Zero; duration -= Tick)
        {
            _time.Advance(Tick);
            _servers.Values.ToList().ForEach(server => server.Trial.Evaluate());
            if (Fleet.Rollout is { State: RolloutState.Running } rollout && UpgradePlanner.Next(Fleet, rollout, leader: 1, Now) is { } step)
            {
                Send(new Command { StepRollout = step });
                if (step.Next is [_, var digit])
                {
                    _installed.Add(digit - '0');
                    _servers[_installed[^1]].Install(Hash, rollout.Id);
                    onInstalled?.Invoke(_installed[^1]);
                }
            }
        }
    }

    private void Break(int id, Fault fault)
    {
        CheckResult failed = new("reality", "http://site.test/", CheckStage.Egress, "no answer");
        _servers[id].Raft.Alter(status => status with { IsReady = fault is not Fault.Silent });
        Command command = fault switch
        {
            Fault.Down => FleetBuilder.JudgeService(id, isDown: true),
            Fault.Crashed => FleetBuilder.Judge(id, NodeHealth.Crashed, ControlState.Reachable),
            Fault.Silent => FleetBuilder.Judge(id, NodeHealth.Healthy, ControlState.Unreachable),
            _ => new Command { ReportChecks = new ReportChecks { Results = { failed.ToRecord(), Passed.ToRecord() } } },
        };
        Send(command, id);
    }

    private void Send(Command command, int proposer = 1)
    {
        (command.Proposer, command.Term, command.TimeUnixMs) = ((ulong)proposer, 1, Now);
        Assert.That(CommandReply.Parser.ParseFrom(_log.Append(1, command.ToByteArray()).Reply.Span).Reason, Is.Empty);
    }
}
