using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Features.Vpn.Engines;
using NexaLoak.Orchestrator.Features.Vpn.Planning;
using NexaLoak.Orchestrator.Xray.Config;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Vpn;

/// <summary>The order of an engine's steps. The engine simulation tests their effects.</summary>
[Parallelizable]
internal sealed class EnginePlannerTests
{
    private static readonly WantedService Stable = new(1, []);
    private static readonly WantedService Candidate = new(2, []) { IsOnTrial = true };
    private static readonly Engine Xray = new("xray", EngineKind.Xray, new Version(26, 7, 28));
    private static readonly VersionChange NewVersion = new(Xray, Xray with { Version = new Version(26, 8, 1) }, IsRollback: false);
    private static readonly EngineSituation Idle = new(Stable, Stable, Stable, new PendingRequests()) { AreUsersUpdated = true };
    private static readonly EngineSituation Selected = Idle with { Wanted = Candidate, TestedRollout = 7 };
    private static readonly EngineSituation OnTrial = Selected with { Applied = Candidate, HasPreviousConfig = true };

    [Test]
    public void Users_are_updated_before_any_planned_restart()
    {
        EngineSituation busy = Selected with { Requests = new(Restart: true, NewVersion), AreUsersUpdated = false };

        Assert.That(EnginePlanner.Next(busy), Is.EqualTo(EngineAction.UpdateUsers));
        Assert.That(EnginePlanner.Next(busy with { HasMissedUsers = true }), Is.EqualTo(EngineAction.RestartForUsers));
    }

    [TestCase(false, false, EngineAction.Drain)]
    [TestCase(true, false, EngineAction.Keep)]
    [TestCase(true, true, EngineAction.Restart)]
    public void An_operators_restart_waits_for_the_drain(bool hasDrain, bool isDrained, EngineAction expected) =>
        Assert.That(
            EnginePlanner.Next(Idle with { Requests = new(Restart: true), HasDrain = hasDrain, IsDrained = isDrained }),
            Is.EqualTo(expected)
        );

    [Test]
    public void A_config_comes_before_a_version_unless_it_was_refused()
    {
        EngineSituation both = Selected with { Requests = new(Version: NewVersion) };

        Assert.That(EnginePlanner.Next(both), Is.EqualTo(EngineAction.TryConfig));
        Assert.That(EnginePlanner.Next(both with { Refused = Candidate }), Is.EqualTo(EngineAction.TryVersion));
        Assert.That(EnginePlanner.Next(Selected with { Refused = Candidate }), Is.EqualTo(EngineAction.Wait));
    }

    [Test]
    public void A_rejected_candidate_is_reverted_once_and_not_applied_again()
    {
        var rejected = new PendingRequests(RejectedRollout: 7);

        Assert.That(EnginePlanner.Next(OnTrial with { Requests = new(RejectedRollout: 6) }), Is.EqualTo(EngineAction.Keep));
        Assert.That(EnginePlanner.Next(OnTrial with { Requests = rejected }), Is.EqualTo(EngineAction.RevertCandidate));
        Assert.That(EnginePlanner.Next(Selected with { Requests = rejected, RevertedRollout = 7 }), Is.EqualTo(EngineAction.Wait));
    }

    [Test]
    public void The_previous_config_returns_after_a_rollback_or_an_interrupted_revert()
    {
        Assert.That(EnginePlanner.Next(OnTrial with { Wanted = Stable, TestedRollout = null }), Is.EqualTo(EngineAction.RevertConfig));
        Assert.That(EnginePlanner.Next(Idle with { HasPreviousConfig = true }), Is.EqualTo(EngineAction.RevertConfig));
    }
}
