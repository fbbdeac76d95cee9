using System.Collections.Immutable;
using Google.Protobuf;
using NexaLoak.Orchestrator.Features.Vpn.Rollouts;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Membership;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Orchestrator.Fleet.Vpn;
using NexaLoak.Orchestrator.Fleet.Vpn.Rollouts;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Vpn.Rollouts;

/// <summary>The planner with the state machine. Each decision is made from a decoded snapshot, as a new leader would make it.</summary>
[Parallelizable(ParallelScope.All)]
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed partial class VpnRolloutPlannerTests
{
    private FakeLog _log = new();

    private FleetData Fleet => FleetSnapshotCodec.Decode(FleetSnapshotCodec.Encode(_log.State.View)).Fleet;

    private string Versions => string.Concat(Fleet.Nodes.Keys.Select(server => Fleet.DocumentOn(server).Version));

    private string Engines => string.Concat(Fleet.Nodes.Keys.Select(Fleet.EngineOn));

    private IEnumerable<Verdict> Shown => VpnRolloutFindings.Of(Fleet, RolloutLog.LeaderView);

    private int[] Open => [.. Fleet.VpnRollout.Steps.Where(step => step.Value.IsOpen).Select(step => step.Key[1] - '0')];

    [Test]
    public void The_first_template_and_changes_before_the_agreement_apply_at_once()
    {
        Serve(3, FleetBuilder.AgreeBefore(Command.KindOneofCase.StepVpnRollout));
        Assert.That(Versions, Is.EqualTo("111"));
        _log.SetDocument("two ${tls}");
        _log.Require(RolloutLog.SetCertificate("new"));
        Assert.That(
            (Versions, RolloutLog.CertificateOn(Fleet, "n3"), Fleet.VpnRollout.ToRecord()),
            Is.EqualTo(("222", "new", (VpnRolloutRecord?)null))
        );
    }

    [Test]
    public void A_change_goes_to_one_server_and_then_to_growing_batches()
    {
        Serve(9);
        _log.SetDocument("two");
        Plan();
        Assert.That(Versions, Is.EqualTo("111111111"), "the canary checks itself first");
        Assert.That(Shown.Single().Doing, Is.EqualTo("0 of 9 servers have passed the checks. Updating n1."));
        Assert.That(PassAll(), Is.EqualTo([1, 1, 2, 3, 2]));
        Assert.That((Versions, Fleet.Vpn.Text), Is.EqualTo(("222222222", "two")));
        Assert.That(Shown, Is.Empty);
    }

    [Test]
    public void An_overloaded_server_is_not_the_canary()
    {
        Serve(3);
        _log.Require(new Command { ReportOverload = new() { IsOverloaded = true } }, proposer: 1);
        _log.SetDocument("two");

        Plan();

        Assert.That(Fleet.VpnRollout.Steps.Keys, Is.EqualTo(["n2"]));
    }

    [Test]
    public void A_failed_canary_rolls_back_template_and_certificate_and_names_the_cause()
    {
        Serve(3);
        _log.Require(RolloutLog.SetCertificate("new"));
        _log.SetDocument("two ${tls}");
        Plan();
        Report(1, VpnStepPhase.Testing);
        Assert.That(Versions, Is.EqualTo("211"));
        Assert.That(Fleet.Nodes.Keys.Select(server => RolloutLog.CertificateOn(Fleet, server)), Is.EqualTo(["new", "old", "old"]));
        Assert.That(Fleet.Nodes.Keys.Select(server => Extract.For(Fleet, server).DocumentOn(server).Version), Is.EqualTo([2UL, 1UL, 1UL]));

        Report(1, VpnStepPhase.Failed, "no egress");
        Plan();
        Assert.That((Versions, RolloutLog.CertificateOn(Fleet, "n1"), Fleet.LatestDocument.Version), Is.EqualTo(("111", "old", 1UL)));
        Verdict finding = Shown.Single();
        Assert.That(finding.Doing, Does.Contain("must update again"));
        Assert.That(finding.Level, Is.EqualTo(VerdictLevel.NeedsYou));
        Assert.That(finding.Headline, Is.EqualTo("Rolled back version 2 of the VPN config and the new secret domain-tls"));
        Assert.That(finding.You, Does.StartWith("no egress."));

        _log.SetDocument("three ${tls}");
        Plan();
        PassAll();
        Assert.That((Versions, RolloutLog.CertificateOn(Fleet, "n1")), Is.EqualTo(("333", "old")));
        Assert.That(Fleet.Secrets.Secrets.Keys, Is.EqualTo(["domain-tls"]));
        Assert.That(Shown.Single().Headline, Is.EqualTo("Rolled back the new secret domain-tls"));

        _log.Require(RolloutLog.SetCertificate("new"));
        Plan();
        PassAll();
        Assert.That(Shown, Is.Empty);
    }

    [Test]
    public void A_renewed_admin_certificate_reaches_one_server_first_once_the_upgrade_is_finished([Values] bool isFinished)
    {
        Serve(3, isFinished ? FleetBuilder.Agree() : FleetBuilder.AgreeBefore(Command.KindOneofCase.ReportRenewals));
        _log.Require(RolloutLog.SetCertificate("old", SecretNames.AdminTls));
        _log.Require(RolloutLog.SetCertificate("new", SecretNames.AdminTls));
        Plan();
        if (isFinished)
        {
            Report(1, VpnStepPhase.Testing);
            Assert.That(Certificates(), Is.EqualTo(["new", "old", "old"]));
            Report(1, VpnStepPhase.Passed);
            Plan();
            PassAll();
        }

        Assert.That(Certificates(), Is.All.EqualTo("new"));
        _log.Require(RolloutLog.SetCertificate("", SecretNames.AdminTls));
        Assert.That(Certificates(), Is.All.Empty);

        IEnumerable<string> Certificates() =>
            Fleet.Nodes.Keys.Select(server => RolloutLog.CertificateOn(Fleet, server, SecretNames.AdminTls));
    }

    [Test]
    public void A_second_change_waits_and_is_judged_separately()
    {
        Serve(3);
        _log.SetDocument("bad ${tls}");
        Plan();
        Report(1, VpnStepPhase.Testing);
        _log.Require(RolloutLog.SetCertificate("new"));
        Assert.That(RolloutLog.CertificateOn(Fleet, "n1"), Is.EqualTo("old"));
        Report(1, VpnStepPhase.Failed, "bad");
        Plan();
        var late = new ReportVpnStep { Number = 1, Phase = VpnStepPhase.Testing };
        Assert.That(_log.Send(new Command { ReportVpnStep = late }).Accepted, Is.False);
        PassAll();
        Assert.That((Versions, RolloutLog.CertificateOn(Fleet, "n3"), Fleet.VpnRollout.Rollback?.Cause), Is.EqualTo(("111", "new", "bad")));
    }

    [Test]
    public void A_server_that_is_lost_with_the_change_stops_it_unless_it_returns([Values] bool hasPassed, [Values] bool returns)
    {
        Serve(3);
        _log.SetDocument("two");
        Plan();
        Report(1, VpnStepPhase.Testing);
        if (hasPassed)
        {
            Report(1, VpnStepPhase.Passed);
        }

        _log.Require(FleetBuilder.Judge(1, NodeHealth.Crashed, ControlState.Unreachable));
        Plan();
        Assert.That(Fleet.VpnRollout.Steps.Keys, Is.EqualTo(["n1"]));
        Assert.That(Shown.Single().Doing, Does.Contain("rolled back unless contact with n1 returns"));
        if (returns)
        {
            _log.Require(FleetBuilder.Judge(1, NodeHealth.Healthy, ControlState.Reachable));
        }

        Plan(StagedChange.Limit);
        Assert.That(Versions, Is.EqualTo(returns ? "211" : "111"));
        Assert.That(Fleet.VpnRollout.Rollback?.Cause, returns ? Is.Null : Does.StartWith("n1 stopped serving after the change"));
    }

    [Test]
    public void A_stalled_canary_is_replaced_only_if_it_never_ran_the_change([Values] bool hasRun)
    {
        Serve(3);
        _log.SetDocument("two");
        Plan();
        if (hasRun)
        {
            Report(1, VpnStepPhase.Testing);
        }

        Plan(VpnRolloutPlanner.StepTimeout);
        PassAll();
        Assert.That(Versions, Is.EqualTo(hasRun ? "111" : "222"));
    }

    [Test]
    public void A_server_that_serves_neither_before_nor_after_proves_nothing()
    {
        Serve(2);
        _log.Require(FleetBuilder.JudgeService(1, isDown: true));
        _log.Require(FleetBuilder.Judge(2, NodeHealth.Healthy, ControlState.Unreachable));
        _log.SetDocument("two");
        Plan();
        Report(1, VpnStepPhase.Testing, isBroken: true);
        Report(1, VpnStepPhase.Passed, isBroken: true);
        Plan();
        Assert.That(Versions, Is.EqualTo("21"));
        Assert.That(ShownAfter(minutes: 15).You, Does.Contain("cancel"));

        Plan(VpnRolloutPlanner.CanaryTimeout);
        Assert.That(Versions, Is.EqualTo("11"));
        Assert.That(Fleet.VpnRollout.Rollback?.Cause, Does.EndWith("no contact with n2."));
    }

    [Test]
    public void A_server_that_goes_down_after_it_has_passed_ends_the_rollout()
    {
        Serve(3);
        _log.SetDocument("two");
        Plan();
        Pass(1);
        _log.Require(FleetBuilder.JudgeService(1, isDown: true));
        Plan();
        Assert.That(
            (Versions, Fleet.VpnRollout.Rollback?.Cause),
            Is.EqualTo(("111", "n1 stopped serving after the change: its VPN service is down."))
        );
    }

    [Test]
    public void The_rollout_waits_for_a_canary_that_was_marked_as_down_during_its_restart([Values] bool recovers)
    {
        Serve(3);
        _log.SetDocument("two");
        Plan();
        Report(1, VpnStepPhase.Testing);
        _log.Require(FleetBuilder.JudgeService(1, isDown: true));
        Assert.That(Fleet.Services["n1"].IsDown);
        Observe(isUp: true);
        var passed = new Command
        {
            ReportVpnStep = new ReportVpnStep { Number = 1, Phase = VpnStepPhase.Passed },
        };
        (passed.Proposer, passed.Term, passed.TimeUnixMs) = (1, 1, FleetBuilder.Time + 1_000);
        _log.Append(1, passed.ToByteArray());
        Plan(StagedChange.Limit);
        Assert.That((Versions, Open.Length, Fleet.VpnRollout.Rollback), Is.EqualTo(("211", 0, default(VpnRollback))));

        Observe(isUp: recovers);
        if (recovers)
        {
            _log.Require(FleetBuilder.JudgeService(1, isDown: false));
        }

        Plan();
        PassAll();
        Assert.That(Versions, Is.EqualTo(recovers ? "222" : "111"));

        void Observe(bool isUp) => Array.ForEach([2, 3], watcher => _log.Require(FleetBuilder.Observe(1, isUp), watcher));
    }

    [Test]
    public void A_server_that_cannot_apply_a_change_is_skipped_unless_all_are([Values(1, 2)] int servers)
    {
        Serve(servers);
        _log.SetDocument("two");
        Plan();
        Report(1, VpnStepPhase.Testing);
        Report(1, VpnStepPhase.Skipped, "disk full");
        Plan();
        PassAll();
        Assert.That((Versions, Fleet.VpnRollout.Rollback?.Cause), Is.EqualTo(servers == 1 ? ("1", "disk full") : ("22", (string?)null)));
    }

    [Test]
    public void A_fix_for_a_broken_fleet_reaches_all_others_in_the_second_batch()
    {
        Serve(9);
        _log.SetDocument("two");
        Plan();
        Report(1, VpnStepPhase.Testing, isBroken: true);
        Report(1, VpnStepPhase.Passed);
        Plan();
        Assert.That(Open, Has.Length.EqualTo(8));
    }

    [Test]
    public void A_server_that_is_down_is_no_canary_and_does_not_wait_for_its_turn()
    {
        Serve(4);
        _log.Require(FleetBuilder.JudgeService(1, isDown: true));
        _log.SetDocument("two");
        Plan();
        Assert.That(Open, Is.EqualTo([2]));
        Pass(2);
        Assert.That(Open, Is.EqualTo([1, 3]));
    }

    [Test]
    public void An_untested_change_waits_while_all_servers_are_unreachable()
    {
        Serve(1);
        _log.Require(FleetBuilder.Judge(1, NodeHealth.Healthy, ControlState.Unreachable));
        _log.SetDocument("two");
        Plan();
        Assert.That((Versions, Fleet.VpnRollout.IsActive), Is.EqualTo(("1", true)));
    }

    [Test]
    public void An_engine_version_has_a_long_trial_that_yields_to_other_changes()
    {
        Serve(3);
        Offer(2, "B");
        Offer(3, "B");
        Plan();
        Pass(2);
        Assert.That((Engines, Open.Length), Is.EqualTo(("ABA", 0)));
        Assert.That(Extract.For(Fleet, "n2").EngineOn("n2"), Is.EqualTo("B"));

        _log.SetDocument("two");
        Plan();
        Assert.That(Engines, Is.EqualTo("AAA"));
        PassAll();
        Assert.That((Versions, Engines), Is.EqualTo(("222", "ABA")));
        Plan(VpnRollout.EngineTrial);
        PassAll();
        Assert.That((Engines, Fleet.VpnRollout.IsActive), Is.EqualTo(("BBB", false)));
    }

    [Test]
    public void An_engine_version_that_fails_is_not_tried_again()
    {
        Serve(2);
        Offer(2, "B");
        Plan();
        Report(2, VpnStepPhase.Testing);
        Report(2, VpnStepPhase.Failed, "it exits");
        Plan();
        Assert.That((Engines, Fleet.VpnRollout.IsActive), Is.EqualTo(("AA", false)));
        _log.Require(new Command { PinEngine = new PinEngine { Name = "A" } });
        Assert.That(Shown, Is.Empty);
    }

    [Test]
    public void An_operator_can_force_or_cancel_pending_and_rolled_back_changes([Values] bool isForced, [Values] bool hasFailed)
    {
        Serve(2);
        _log.SetDocument("two ${tls}");
        Plan();
        Report(1, VpnStepPhase.Testing);
        if (hasFailed)
        {
            Report(1, VpnStepPhase.Failed, "bad");
            Plan();
        }

        _log.Require(RolloutLog.SetCertificate("new"));
        _log.Require(new Command { EndVpnRollout = new EndVpnRollout { IsForced = isForced } });
        Plan();
        Assert.That((Versions, RolloutLog.CertificateOn(Fleet, "n2")), Is.EqualTo(isForced ? ("22", "new") : ("11", "old")));
        Assert.That(Shown, Is.Empty);
        Assert.That(Fleet.Secrets.Secrets.Keys, Is.EqualTo(["domain-tls"]));
    }

    [Test]
    public void A_certificate_in_use_cannot_be_deleted_and_survives_key_rotation_while_pending()
    {
        Serve(1);
        Assert.That(_log.Send(RolloutLog.SetCertificate("")).Reason, Does.StartWith("The VPN config uses domain-tls"));

        _log.Require(RolloutLog.SetCertificate("new"));
        Plan();
        var replace = new ReplaceStateKey
        {
            Replaces = Fleet.Secrets.Version,
            Boxes =
            {
                new KeyBoxRecord { Node = "n1", Box = ByteString.CopyFromUtf8("box") },
            },
            Secrets =
            {
                Fleet.Secrets.Secrets.Select(one => new SecretRecord
                {
                    Name = one.Key,
                    Sealed = ByteString.CopyFromUtf8($"{one.Value.Sealed.ToStringUtf8()}2"),
                }),
            },
        };
        _log.Require(new Command { ReplaceStateKey = replace });
        PassAll();
        Assert.That(RolloutLog.CertificateOn(Fleet, "n1"), Is.EqualTo("new2"));
    }

    [Test]
    public void A_restart_drain_needs_other_servers_and_leaves_an_operators_drain_alone()
    {
        Serve(3);
        _log.Require(Drain());
        Assert.That(Fleet.Server(Fleet.Nodes["n1"]).OutOfServiceReason, Is.EqualTo(UnassignReason.Drained));
        Assert.That(NexaLoak.Orchestrator.Fleet.Countries.Chooser.Next(Fleet, "", nowUnixMs: 0)?.Name, Is.EqualTo("n2"));
        Assert.That(_log.Send(Drain(), proposer: 2).Accepted, Is.False, "one of three would be left");

        _log.Require(new Command { DrainNode = new DrainNode { Name = "n1" } });
        _log.Require(Drain(isOver: true));
        Assert.That(Fleet.Server(Fleet.Nodes["n1"]).OutOfServiceReason, Is.EqualTo(UnassignReason.Drained));

        _log.Require(Drain(), proposer: 2);
        Assert.That(_log.Send(Drain(), proposer: 3).Accepted, Is.False, "it is the last one");
        _log.Require(FleetBuilder.Judge(2, NodeHealth.Healthy, ControlState.Unreachable));
        Assert.That(
            Fleet.Server(Fleet.Nodes["n2"]).OutOfServiceReason,
            Is.EqualTo(UnassignReason.Unspecified),
            "it could never end its drain"
        );

        static Command Drain(bool isOver = false) => new() { DrainForRestart = new DrainForRestart { IsOver = isOver } };
    }

    [Test]
    public void A_drain_that_does_not_end_needs_the_operator()
    {
        Serve(3);
        _log.Require(new Command { DrainForRestart = new DrainForRestart() });
        Assert.That(ShownAfter(minutes: 4).Level, Is.EqualTo(VerdictLevel.Handled));
        Assert.That(ShownAfter(minutes: 5).You, Does.Contain("'systemctl restart nexaloak' on n1"));
    }

    [Test]
    public void A_download_that_does_not_end_needs_the_operator()
    {
        Serve(2);
        Install(Xray);
        Assert.That(ShownAfter(minutes: 14).Level, Is.EqualTo(VerdictLevel.Handled));
        Assert.That(ShownAfter(minutes: 15).You, Does.Contain("'nexaloak vpn engine'"));
    }

    private Verdict ShownAfter(int minutes)
    {
        NodeView view = RolloutLog.LeaderView with
        {
            NowUnixMs = FleetBuilder.Time + (minutes * TimeSpan.MillisecondsPerMinute),
            WaitStarts = ObservedWaits
                .Of(Fleet, "n1", false, VpnReport.Elsewhere)
                .ToImmutableDictionary(wait => wait, _ => FleetBuilder.Time),
        };
        return VpnRolloutFindings.Of(Fleet, view).Single();
    }

    private void Serve(int servers, Command? agreement = null)
    {
        _log = RolloutLog.Create(servers, agreement);
        _log.Require(RolloutLog.SetCertificate("old"));
        _log.SetDocument("one ${tls}");
        _log.Require(new Command { PinEngine = new PinEngine { Name = "A" } });
        for (int node = 1; node <= servers; node++)
        {
            _log.Require(new Command { ReportDocument = new ReportDocument { Version = 1 } }, node);
            Offer(node, "A");
        }
    }

    private void Offer(int node, string engine) => _log.Require(new Command { OfferEngine = new OfferEngine { Name = engine } }, node);

    // Only the first decision sees the age.
    private void Plan(TimeSpan age = default)
    {
        for (; VpnRolloutPlanner.Next(Fleet, _ => age, FleetBuilder.Time + (long)age.TotalMilliseconds) is { } step; age = default)
        {
            _log.Require(new Command { StepVpnRollout = step });
        }
    }

    private void Report(int node, VpnStepPhase phase, string cause = "", bool isBroken = false) =>
        _log.Require(
            new Command
            {
                ReportVpnStep = new ReportVpnStep
                {
                    Number = Fleet.VpnRollout.Number,
                    Phase = phase,
                    Cause = cause,
                    IsBroken = isBroken,
                },
            },
            node
        );

    private void Pass(int node)
    {
        Report(node, VpnStepPhase.Testing);
        Report(node, VpnStepPhase.Passed);
        Plan();
    }

    /// <returns>The size of each batch.</returns>
    private List<int> PassAll()
    {
        List<int> sizes = [];
        while (Open is { Length: > 0 } batch)
        {
            sizes.Add(batch.Length);
            Array.ForEach(batch, Pass);
        }

        return sizes;
    }
}
