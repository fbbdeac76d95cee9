using NexaLoak.Orchestrator.Features.Vpn.Rollouts;
using NexaLoak.Orchestrator.Fleet.Membership;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Vpn.Rollouts;

// Engine versions that an operator installs or asks for.
public sealed partial class VpnRolloutPlannerTests
{
    private const string Xray = "Xray 26.7.28";

    private string EngineLetters => string.Concat(Fleet.Nodes.Keys.Select(server => Fleet.EngineOn(server)[0]));

    [Test]
    public void An_installed_engine_waits_for_the_downloads_and_goes_before_a_config_that_needs_it()
    {
        Serve(3);
        Install(Xray);
        _log.SetDocument("two");
        Stock(1, Xray);
        Stock(2, Xray);
        Plan();
        Assert.That(Fleet.VpnRollout.IsActive, Is.False, "n3 is still downloading");
        Assert.That(Extract.For(Fleet, "n3").Engine.BuildOf(Xray, "amd64"), Is.Not.Null);

        Stock(3, Xray);
        Plan();
        Report(1, VpnStepPhase.Testing);
        Assert.That((EngineLetters, Versions), Is.EqualTo(("XAA", "111")));
        Report(1, VpnStepPhase.Passed);
        Plan();
        Pass(2);
        Pass(3);
        Assert.That((EngineLetters, Versions, Fleet.Engine.Requested), Is.EqualTo(("XXX", "111", "")));
        PassAll();
        Assert.That(Versions, Is.EqualTo("222"));

        Offer(2, "B");
        Plan();
        Assert.That(Fleet.VpnRollout.IsActive, Is.False, "a server's own package does not replace the fleet's engine");
    }

    [Test]
    public void A_chosen_version_that_fails_on_the_canary_is_rolled_back_and_can_be_forced()
    {
        Serve(2);
        Stock(1, "B");
        Stock(2, "B");
        _log.Require(new Command { RequestEngine = new RequestEngine { Name = "B" } });
        Plan();
        Report(1, VpnStepPhase.Testing);
        Assert.That(Engines, Is.EqualTo("BA"));
        Report(1, VpnStepPhase.Failed, "it exits");
        Plan();
        Assert.That((Engines, Fleet.VpnRollout.IsActive, Fleet.VpnRollout.Rollback?.Cause), Is.EqualTo(("AA", false, "it exits")));

        _log.Require(new Command { EndVpnRollout = new EndVpnRollout { IsForced = true } });
        Assert.That(Engines, Is.EqualTo("BB"));
    }

    [Test]
    public void A_version_that_waits_can_be_forced_or_cancelled([Values] bool isForced)
    {
        Serve(2);
        Install(Xray);
        _log.Require(new Command { EndVpnRollout = new EndVpnRollout { IsForced = isForced } });
        Assert.That((EngineLetters, Fleet.Engine.Requested), Is.EqualTo((isForced ? "XX" : "AA", "")));
    }

    [Test]
    public void A_version_waits_for_a_missing_architecture_without_holding_up_other_changes()
    {
        Serve(2);
        _log.Require(new Command { DescribeNode = new DescribeNode { Architecture = "arm64" } }, 2);
        Install(Xray);
        Stock(1, Xray);
        _log.Require(
            new Command
            {
                ReportEngines = new ReportEngines { Failed = Xray, Error = "No file for arm64." },
            },
            2
        );
        _log.SetDocument("two");
        Plan();
        PassAll();
        Assert.That((EngineLetters, Versions), Is.EqualTo(("AA", "22")));
        Assert.That(
            Shown.Where(one => one.Level is VerdictLevel.NeedsYou).Select(one => (one.Headline, one.You)),
            Is.EqualTo([("n2 lacks Xray 26.7.28", "No file for arm64.")])
        );

        Install(Xray, 'b', "arm64");
        Stock(2, Xray);
        Plan();
        PassAll();
        Assert.That(EngineLetters, Is.EqualTo("XX"));
        Assert.That(Shown, Is.Empty);
    }

    [Test]
    public void A_version_that_no_server_can_get_is_rolled_back()
    {
        Serve(1);
        Install(Xray);
        _log.Require(
            new Command
            {
                ReportEngines = new ReportEngines { Failed = Xray, Error = "The disk is full." },
            }
        );
        Plan();
        Assert.That(Fleet.VpnRollout.Rollback?.Cause, Is.EqualTo("No reachable server has Xray 26.7.28. The disk is full."));
    }

    [Test]
    public void Another_file_with_the_same_version_gets_a_name_of_its_own_and_old_files_are_dropped()
    {
        _log = RolloutLog.Create(1);
        Install(Xray);
        Install(Xray, 'b', "arm64");
        Install(Xray);
        Assert.That((Fleet.Engine.Name, Fleet.Engine.Builds.Count), Is.EqualTo((Xray, 2)), "no server runs a config yet");

        Install(Xray, 'c');
        Assert.That((Fleet.Engine.Name, Fleet.Engine.BuildOf($"{Xray}.1", "arm64")?.Hash[0]), Is.EqualTo(($"{Xray}.1", 'b')));

        Install("Xray 26.8.1");
        Install("Xray 26.9.1");
        Assert.That(Fleet.Engine.Builds.Select(build => build.Name).Distinct(), Is.EqualTo([$"{Xray}.1", "Xray 26.8.1", "Xray 26.9.1"]));
    }

    [TestCase("Xray ../../1.2.3", 'a')]
    [TestCase("sh 1.2.3", 'a')]
    [TestCase(Xray, '/')]
    public void Names_and_hashes_that_could_leave_the_directory_are_refused(string name, char hash) =>
        Assert.That(RolloutLog.Create(1).Send(Installation(name, hash, "amd64")).Accepted, Is.False);

    [Test]
    public void The_last_server_that_users_can_reach_is_no_canary([Values] bool isEngine)
    {
        Serve(2);
        _log.Require(
            new Command
            {
                SettleBan = new SettleBan { Name = "n2", IsBanned = true },
            }
        );
        if (isEngine)
        {
            Offer(1, "B");
            Plan();
            Offer(2, "B");
        }
        else
        {
            _log.SetDocument("two");
        }

        Plan();
        Assert.That(Open, Is.EqualTo([2]));
    }

    [Test]
    public void An_unproven_version_is_not_accepted_for_a_server_that_has_yet_to_download_it([Values] bool isSilent)
    {
        Serve(2);
        _log.Require(FleetBuilder.JudgeService(1, isDown: true));
        Install(Xray);
        Stock(1, Xray);
        var failed = new ReportEngines { Failed = Xray, Error = "The disk is full." };
        _log.Require(
            isSilent ? FleetBuilder.Judge(2, NodeHealth.Healthy, ControlState.Unreachable) : new Command { ReportEngines = failed },
            2
        );
        Plan();
        Report(1, VpnStepPhase.Testing, isBroken: true);
        Report(1, VpnStepPhase.Passed, isBroken: true);
        Plan(VpnRolloutPlanner.CanaryTimeout);

        Assert.That(Engines, Is.EqualTo("AA"));
        Assert.That(Fleet.VpnRollout.Rollback?.Cause, Does.Contain("n2"));
    }

    [Test]
    public void A_restored_rollout_waits_for_a_server_that_can_test_it()
    {
        Serve(1);
        _log.SetDocument("two");
        Plan();
        var restored = Restoration.Of(Fleet, voter: 2, FleetBuilder.Time);

        Assert.That(ActionAfter(TimeSpan.Zero), Is.Null);
        Assert.That(ActionAfter(VpnRolloutPlanner.CanaryTimeout), Is.EqualTo(VpnRolloutAction.RollBack));

        VpnRolloutAction? ActionAfter(TimeSpan age) =>
            VpnRolloutPlanner.Next(restored, _ => age, FleetBuilder.Time + (long)age.TotalMilliseconds)?.Action;
    }

    private static Command Installation(string name, char hash, string architecture) =>
        new()
        {
            RequestEngine = new RequestEngine
            {
                Name = name,
                Builds =
                {
                    new EngineBuildRecord
                    {
                        Architecture = architecture,
                        Hash = new string(hash, 64),
                        Size = 1,
                    },
                },
            },
        };

    private void Install(string name, char hash = 'a', string architecture = "amd64") =>
        _log.Require(Installation(name, hash, architecture));

    private void Stock(int node, string name) => _log.Require(new Command { ReportEngines = new ReportEngines { Names = { name } } }, node);
}
