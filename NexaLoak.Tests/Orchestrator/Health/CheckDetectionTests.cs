using System.Collections.Immutable;
using Microsoft.Extensions.Logging.Abstractions;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Health;
using NexaLoak.Orchestrator.Features.Health.Checks;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Membership;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Monitoring.Vitals;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;
using Raft.Core.Membership;
using Raft.Core.Node;
using Raft.Core.Replication;
using AppliedState = NexaLoak.Orchestrator.Fleet.Health.AppliedState;

namespace NexaLoak.Tests.Orchestrator.Health;

/// <summary>The leader's verdicts on three voters and the exit node n4, whose ports all answer.</summary>
[TestFixture]
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class CheckDetectionTests
{
    private const string First = "http://first.test/",
        Second = "http://second.test/";

    private static readonly TimeSpan LongEnough = TimeSpan.FromSeconds(30);
    private static readonly CheckResult Passed = new("users", First);
    private static readonly CheckResult Failed = new("users", First, CheckStage.Egress, "no data comes back from first.test");

    private readonly ManualTimeProvider _time = new();
    private readonly FakeLog _log = new();
    private readonly FakeRaft _raft;
    private readonly Contacts _contacts;
    private readonly List<RunningWork> _work = [];
    private ulong _term = 1;

    public CheckDetectionTests() => (_raft, _contacts) = (new FakeRaft(_log), new Contacts(_time));

    private FleetData Fleet => _log.State.View.Fleet;

    private string[] Out =>
        [
            .. Fleet
                .Nodes.Values.Where(node => Fleet.Server(node).OutOfServiceReason != UnassignReason.Unspecified)
                .Select(node => node.Name),
        ];

    private NodeView View =>
        new()
        {
            Name = "n1",
            Members = Fleet
                .Nodes.Values.Take(3)
                .Aggregate(System.Collections.Immutable.ImmutableSortedDictionary<ulong, string>.Empty, (all, node) =>
                    all.Add(node.RaftId, node.Name)
                ),
            NowUnixMs = FleetBuilder.Time + 60_000,
            IsFresh = true,
        };

    private string Alerts => string.Join('\n', Alarms.Of(Fleet, View).Select(alarm => alarm.Text));

    [SetUp]
    public void Start()
    {
        _log.AddHealthyNodes(4);
        _log.Send(FleetBuilder.Agree());
        _log.Send(new Command { SetVoters = new SetVoters { RaftIds = { 1, 2, 3 } } });
        for (int node = 1; node <= 4; node++)
        {
            Report(node, Passed);
            Array.ForEach([1, 2, 3, 4], target => _log.Send(FleetBuilder.Observe(target, isUp: true), (ulong)node));
        }

        Lead();
        var proposer = new FleetProposer(_raft, _time);
        _work.Add(
            RunningWork.Start(
                new CheckDetection(_raft, _log.State, proposer, new CheckOptions(), _time, NullLogger<CheckDetection>.Instance)
            )
        );
        _work.Add(
            RunningWork.Start(
                new ServiceDetection(
                    _raft,
                    _log.State,
                    proposer,
                    _contacts,
                    new HealthOptions(),
                    _time,
                    NullLogger<ServiceDetection>.Instance
                )
            )
        );
    }

    [TearDown]
    public Task Stop() => Task.WhenAll(_work.Select(work => work.DisposeAsync().AsTask()));

    [Test]
    public async Task A_server_with_broken_egress_leaves_and_returns()
    {
        Report(4, Failed);
        await _time.AdvanceSlowlyAsync(TimeSpan.FromSeconds(10));
        Assert.That(Out, Is.Empty, "the others have not finished a round yet");

        await _time.AdvanceUntilAsync(() => Out is ["n4"], "it leaves");
        Assert.That(Findings.All(Fleet, View, ServerReview.Fresh(Fleet, View))[0].Headline, Does.Contain("n4 fails the egress check"));
        Assert.That(Alerts, Does.Contain("n4 fails the egress check. On n4, no data comes back from first.test (inbound users)."));
        Assert.That(Extract.For(Fleet, "n4").Checks.Keys, Is.EqualTo(["n4"]));

        Report(4, Passed);
        await _time.AdvanceUntilAsync(() => Out is [], "it returns");
    }

    [Test]
    public async Task Only_a_lasting_failure_at_another_stage_replaces_a_confirmed_cause()
    {
        CheckResult expired = new("users", CheckResult.Certificate, CheckStage.Certificate, "expired");
        Array.ForEach([1, 2, 3], node => Report(node, Passed, new CheckResult("users", CheckResult.Certificate)));
        Report(4, Passed, expired);
        await _time.AdvanceUntilAsync(() => Out is ["n4"], "it leaves");

        for (int restart = 0; restart < 3; restart++)
        {
            Report(4, Failed);
            await _time.AdvanceSlowlyAsync(TimeSpan.FromSeconds(8));
            Assert.That(Fleet.ChecksOf("n4").Fault, Is.EqualTo(expired.Fault), "one round fell into a restart of the engine");
            Report(4, Passed, expired);
            await _time.AdvanceSlowlyAsync(TimeSpan.FromSeconds(5));
        }

        Report(4, Failed);
        await _time.AdvanceUntilAsync(() => Fleet.ChecksOf("n4").Fault != expired.Fault, "the new failure has lasted");
        Assert.That(Fleet.ChecksOf("n4").Fault, Is.EqualTo(Failed.Fault));
    }

    [Test]
    public async Task The_restart_that_repairs_a_shared_failure_removes_nobody()
    {
        CheckResult valid = new("users", CheckResult.Certificate);
        Array.ForEach([1, 2, 3, 4], node => Report(node, Passed, valid with { Stage = CheckStage.Certificate, Detail = "expired" }));
        await AssertNobodyLeavesAsync();

        Array.ForEach([1, 2, 3], node => Report(node, Passed, valid));
        await _time.AdvanceSlowlyAsync(TimeSpan.FromSeconds(8));
        Report(4, Failed, valid);
        await _time.AdvanceSlowlyAsync(TimeSpan.FromSeconds(8));
        Assert.That(Fleet.ChecksOf("n4").Fault, Is.Null);

        await _time.AdvanceUntilAsync(() => Out is ["n4"], "it leaves if the new failure lasts");
    }

    [TestCase("n4", 1u, true)]
    [TestCase("n4", 100u, false)]
    [TestCase("n3", 1u, false)]
    public async Task A_full_disk_explains_the_failed_checks_of_its_own_server(string server, uint freeMib, bool isExplained)
    {
        Report(4, Failed);
        await _time.AdvanceUntilAsync(() => Out is ["n4"], "it leaves");
        var vitals = new ServerVitals(View.NowUnixMs, 0, 0, 1, 1, freeMib, ImmutableSortedDictionary<string, uint>.Empty);
        FleetData fleet = Fleet with { Vitals = Fleet.Vitals.SetItem(server, vitals) };

        ImmutableArray<Verdict> findings = Findings.All(fleet, View, ServerReview.Fresh(fleet, View));

        Assert.That(
            findings.Single(finding => finding.Headline == "n4 fails the egress check").Cause?.Headline,
            Is.EqualTo(isExplained ? "The disk of n4 is nearly full" : null)
        );
    }

    [Test]
    public void The_full_disk_of_the_asked_node_is_one_finding()
    {
        NodeView full = View with
        {
            DiskFreeMib = 1,
            Vpn = View.Vpn with { DocumentError = "No space left on device." },
            Degraded = View.Degraded.Add("FirewallController", 1),
        };
        ImmutableArray<ServerSummary> servers = ServerReview.Fresh(Fleet, View);

        Assert.That(
            Findings.All(Fleet, full, servers).Where(one => one.Cause?.Kind == FindingKind.Disk).Select(one => one.Headline),
            Is.EqualTo(["n1 cannot use the latest VPN config", "n1 is degraded"])
        );
    }

    [Test]
    public async Task A_reserve_that_fails_on_one_server_raises_an_alert_and_removes_nobody()
    {
        Array.ForEach([1, 2, 3], node => Report(node, Passed, Passed with { Inbound = "udp" }));
        Report(4, Passed, Failed with { Inbound = "udp", IsAdvisory = true });

        await _time.AdvanceSlowlyAsync(LongEnough);

        Assert.That(Out, Is.Empty);
        Assert.That(Alerts, Does.Contain("The reserve inbound udp fails on n4.").And.Not.Contain("egress check"));
        Assert.That(
            Findings.All(Fleet, View, ServerReview.Fresh(Fleet, View)).Select(finding => finding.Action.Text),
            Has.One.EqualTo("No server leaves DNS for this: no data comes back from first.test.")
        );
    }

    [Test]
    public async Task A_target_that_fails_everywhere_removes_nobody_and_raises_an_alert()
    {
        for (int node = 1; node <= 4; node++)
        {
            Report(node, Failed);
            await _time.AdvanceSlowlyAsync(TimeSpan.FromSeconds(3));
        }

        await _time.AdvanceSlowlyAsync(LongEnough);
        Assert.That(Fleet.Incidents.Select(incident => incident.Kind), Has.None.EqualTo(IncidentKind.ServiceLost));
        Assert.That(Alerts, Does.Contain($"The egress check of {First} fails on all servers."));
    }

    [Test]
    public async Task One_working_target_is_enough()
    {
        Report(4, Failed, Passed with { Target = Second });
        await AssertNobodyLeavesAsync();
        Assert.That(Alerts, Does.Not.Contain("check"));
    }

    [Test]
    public async Task An_exit_node_alone_cannot_have_the_others_removed()
    {
        Array.ForEach([1, 2, 3], node => Report(node, Failed));
        await AssertNobodyLeavesAsync();
        Assert.That(Alerts, Does.Contain("fails on n1, n2 and n3"));
    }

    [Test]
    public async Task The_only_voter_leaves_when_its_check_passes_on_the_only_exit_node()
    {
        Send(new Command { SetVoters = new SetVoters { RaftIds = { 1 } } });
        foreach (string name in (string[])["n2", "n3"])
        {
            Send(new Command { RemoveNode = new RemoveNode { Name = name } });
            Send(new Command { ForgetNode = new ForgetNode { Name = name } });
        }

        Report(1, Failed);
        await _time.AdvanceUntilAsync(() => Out is ["n1"], "it leaves");
    }

    [Test]
    public async Task A_starved_server_is_neither_removed_nor_evidence()
    {
        Array.ForEach([2, 3, 4], node => Report(node, Failed));
        _log.Send(new Command { ReportChecks = new ReportChecks { IsInconclusive = true } }, proposer: 1);
        await AssertNobodyLeavesAsync();

        Array.ForEach([1, 2, 3], node => Report(node, Passed));
        _log.Send(new Command { ReportChecks = new ReportChecks { IsInconclusive = true } }, proposer: 4);
        await AssertNobodyLeavesAsync();
    }

    [TestCase(true)]
    [TestCase(false)]
    public async Task Inconclusive_rounds_do_not_restart_the_confirmation_of_a_failure(bool isOwnRound)
    {
        int[] starved = isOwnRound ? [4] : [1, 2, 3];
        for (int round = 0; round < 20 && Fleet.ChecksOf("n4").Fault is null; round++)
        {
            Array.ForEach([1, 2, 3], node => Report(node, Passed));
            Report(4, Failed);
            await _time.AdvanceSlowlyAsync(TimeSpan.FromSeconds(6));
            foreach (int node in starved)
            {
                _log.Send(new Command { ReportChecks = new ReportChecks { IsInconclusive = true } }, (ulong)node);
            }

            await _time.AdvanceSlowlyAsync(TimeSpan.FromSeconds(3));
        }

        Assert.That(Fleet.ChecksOf("n4").Fault, Is.EqualTo(Failed.Fault));
    }

    [Test]
    public async Task A_voter_that_receives_nothing_is_no_evidence()
    {
        Lead(appliedByN3: _log.LastIndex);
        Array.ForEach([1, 2, 4], node => Report(node, Failed));
        await AssertNobodyLeavesAsync();
    }

    [Test]
    public async Task An_unchecked_inbound_is_shown_and_removes_nobody()
    {
        Report(4, new CheckResult("users", "", CheckStage.Unchecked, "its protocol is not supported"));
        await AssertNobodyLeavesAsync();
        Assert.That(CheckFindings.Note(Fleet, "n4"), Is.EqualTo("unchecked: its protocol is not supported (inbound users)"));
    }

    [Test]
    public async Task A_certificate_removes_a_server_only_if_it_is_trusted_and_the_leader_confirms_its_expiry()
    {
        var valid = new CheckResult("users", CheckResult.Certificate);
        CheckResult expired = valid with { Stage = CheckStage.Certificate, Detail = "expired", ExpiredUnixMs = 1 };
        Report(1, Passed, valid);
        Report(2, Passed, expired with { IsAdvisory = true });
        Report(3, Passed, expired with { ExpiredUnixMs = _time.GetUtcNow().AddDays(1).ToUnixTimeMilliseconds() });
        Report(4, Passed, expired);
        await _time.AdvanceUntilAsync(() => Out.Length > 0, "one leaves");
        await _time.AdvanceSlowlyAsync(LongEnough);
        Assert.That(Out, Is.EqualTo(["n4"]));
    }

    [Test]
    public async Task A_server_that_the_leader_does_not_hear_stays_while_it_reports_each_change_through_another_voter()
    {
        Confirm(1, 2, 3, 4);
        Silence(4);
        await AddUserAsync("anna");
        Confirm(1, 2, 3, 4);
        await AssertNobodyLeavesAsync();
    }

    [Test]
    public async Task A_server_that_is_heard_but_does_not_apply_a_user_change_leaves_until_it_does([Values(1, 3, 4)] int stalled)
    {
        int[] others = [.. Enumerable.Range(1, 4).Where(node => node != stalled)];
        Confirm(1, 2, 3, 4);
        await AddUserAsync("anna");
        Confirm(others);
        await _time.AdvanceUntilAsync(() => Out.SequenceEqual([$"n{stalled}"]), "it leaves");
        Assert.That(
            Alerts,
            Does.Contain($"n{stalled} fails the update check. On n{stalled}, the node has not confirmed the latest user change.")
        );

        await AddUserAsync("bert");
        Confirm(others);
        _term++;
        Lead();
        await _time.AdvanceSlowlyAsync(TimeSpan.FromSeconds(5));
        Assert.That(Fleet.ChecksOf($"n{stalled}").Fault, Is.Not.Null, "neither another change nor a new term clears the fault");

        Confirm(stalled);
        await _time.AdvanceUntilAsync(() => Fleet.ChecksOf($"n{stalled}").Fault is null, "it has caught up");
    }

    [Test]
    public async Task A_new_leader_removes_a_voter_that_receives_nothing_only_if_it_has_missed_a_change([Values] bool hasMissed)
    {
        Confirm(3);
        await AddUserAsync("anna");
        Confirm(hasMissed ? [1, 2, 4] : [1, 2, 3, 4]);
        _term++;
        Lead(appliedByN3: 0);
        await _time.AdvanceSlowlyAsync(LongEnough);
        await _time.AdvanceUntilAsync(() => Fleet.ChecksOf("n3").Fault is not null == hasMissed, "it is judged by its report");
    }

    [Test]
    public async Task A_silent_server_that_misses_a_new_config_leaves()
    {
        SetConfig("{}");
        Confirm(1, 2, 3, 4);
        Silence(4);
        SetConfig("{ }");
        Step(VpnRolloutAction.Begin);
        await AssertNobodyLeavesAsync();

        Step(VpnRolloutAction.Commit);
        Confirm(1, 2, 3);
        await _time.AdvanceUntilAsync(() => Out is ["n4"], "it leaves");
        Assert.That(Fleet.ChecksOf("n4").Fault!.Detail, Is.EqualTo("the node has not confirmed the latest VPN config"));
    }

    [Test]
    public async Task Without_a_leader_nobody_becomes_unhealthy()
    {
        Confirm(4);
        await AddUserAsync("anna");
        _raft.Show(Raft.Core.Consensus.Role.Follower, _term);
        Report(4, Failed);
        await AssertNobodyLeavesAsync();
    }

    [Test]
    public async Task Before_servers_report_a_voter_that_misses_a_user_change_leaves_until_it_has_caught_up()
    {
        ulong stuck = _log.LastIndex;
        Lead(stuck);
        Report(1, Passed);
        await AssertNobodyLeavesAsync();

        await AddUserAsync("anna");
        await _time.AdvanceUntilAsync(() => Out is ["n3"], "it leaves");
        await AddUserAsync("bert");
        _term++;
        Lead(stuck);
        await _time.AdvanceSlowlyAsync(TimeSpan.FromSeconds(10));
        Assert.That(UpdateLag.IsLag(Fleet.ChecksOf("n3").Fault), "neither another change nor a new term clears the fault");

        Lead();
        await _time.AdvanceUntilAsync(() => Fleet.ChecksOf("n3").Fault is null, "it has caught up");
    }

    [Test]
    public async Task Before_servers_report_a_silent_exit_node_leaves_only_after_a_user_change()
    {
        Silence(4);
        await AssertNobodyLeavesAsync();
        await AddUserAsync("anna");
        await _time.AdvanceUntilAsync(() => Out is ["n4"], "it leaves");
    }

    private async Task AssertNobodyLeavesAsync()
    {
        await _time.AdvanceSlowlyAsync(LongEnough);
        Assert.That(Out, Is.Empty);
    }

    private async Task AddUserAsync(string name)
    {
        await _time.AdvanceSlowlyAsync(TimeSpan.FromSeconds(3));
        var user = new UserRecord { Name = name, Id = Guid.NewGuid().ToString() };
        Send(
            new Command
            {
                SaveUsers = new SaveUsers { Users = { user }, AreNew = true },
            }
        );
    }

    private void Send(Command command)
    {
        CommandReply reply = _log.Send(command, proposer: 1, _term);
        Assert.That(reply.Accepted, reply.Reason);
    }

    private void Silence(int node) => Send(FleetBuilder.Judge(node, NodeHealth.Healthy, ControlState.Unreachable));

    private void SetConfig(string text) =>
        Send(
            new Command
            {
                SetVpnConfiguration = new SetVpnConfiguration { Document = text, Replaces = Fleet.Vpn.Version },
            }
        );

    private void Step(VpnRolloutAction action) =>
        Send(
            new Command
            {
                StepVpnRollout = new StepVpnRollout { Action = action, Number = Fleet.VpnRollout.Number },
            }
        );

    // The servers report that they have applied the present state. The exit node's reports pass through the follower n2.
    private void Confirm(params int[] nodes)
    {
        foreach (int node in nodes)
        {
            Command[] reports =
            [
                new() { ReportApplied = AppliedState.WantedOn(Fleet, $"n{node}").ToReport() },
                new() { ReportDocument = new ReportDocument { Version = Fleet.Vpn.Version } },
            ];
            foreach (Command report in reports)
            {
                CommandReply reply = node == 4 ? _log.Send(CommandTable.Forward(Fleet, "n4", report)!, 2) : _log.Send(report, (ulong)node);
                Assert.That(reply.Accepted, reply.Reason);
            }
        }
    }

    private void Lead(ulong appliedByN3 = ulong.MaxValue)
    {
        PeerStatus[] peers = [Peer(2, ulong.MaxValue), Peer(3, appliedByN3)];
        if (_raft.Status is { Role: Raft.Core.Consensus.Role.Leader } status && status.Term == _term)
        {
            _raft.Alter(old => old with { Peers = peers });
            return;
        }

        _raft.Lead(_term, TimeSpan.FromMinutes(1), peers);

        static PeerStatus Peer(ulong id, ulong applied) => new(new NodeId(id), applied, 1, ProgressState.Replicate, TimeSpan.Zero);
    }

    private void Report(int node, params CheckResult[] results)
    {
        var report = new ReportChecks
        {
            Results = { results.Append(new CheckResult("", CheckResult.Users)).Select(one => one.ToRecord()) },
        };
        Assert.That(_log.Send(new Command { ReportChecks = report }, (ulong)node).Accepted);
    }
}
