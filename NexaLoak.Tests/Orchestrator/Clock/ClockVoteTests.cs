using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Clock;
using NexaLoak.Orchestrator.Fleet;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Clock;

/// <summary>Which time a node keeps. The right time is 0.</summary>
[Parallelizable(ParallelScope.All)]
public sealed class ClockVoteTests
{
    private const long Wrong = 40 * TimeSpan.MillisecondsPerDay;

    private static readonly ClockSetting Right = new(0, IsConfirmed: true);

    [Test]
    public void One_wrong_clock_is_outvoted([Values(Wrong, -Wrong)] long skew, [Values] bool isRestarted)
    {
        ClockSetting? kept = isRestarted ? null : Right;
        Assert.That(new ClockVote(kept, skew, Clocks(0, 0), 3, IsVoter: true).Decide(), Is.EqualTo((Right, skew)), "the wrong voter");
        Assert.That(new ClockVote(kept, 0, Clocks(skew, 0), 3, IsVoter: true).Decide(), Is.EqualTo((Right, 0L)), "another voter");
        Assert.That(new ClockVote(kept, skew, Clocks(skew, 0, 0), 3, IsVoter: false).Decide(), Is.EqualTo((Right, skew)), "an exit");
    }

    [Test]
    public void A_clock_within_the_tolerance_is_used_as_it_is() =>
        Assert.That(new ClockVote(Right, 9_000, Clocks(0, 0), 3, IsVoter: true).Decide(), Is.EqualTo((Right with { EpochMs = 9_000 }, 0L)));

    [Test]
    public void A_majority_that_is_corrected_is_followed_at_once() =>
        Assert.That(
            new ClockVote(Right with { EpochMs = Wrong }, Wrong, Clocks(0, 0), 3, IsVoter: true).Decide(),
            Is.EqualTo((Right, Wrong))
        );

    [Test]
    public void Without_a_majority_the_confirmed_time_is_kept([Values(Wrong, -Wrong)] long skew, [Values(2, 3)] int voters)
    {
        Assert.That(new ClockVote(Right, skew, Clocks(0), voters, IsVoter: true).Decide(), Is.EqualTo((Right, skew)));
        Assert.That(new ClockVote(Right, 0, Clocks(skew), voters, IsVoter: true).Decide(), Is.EqualTo((Right, 0L)));
        Assert.That(new ClockVote(Right, skew, [], voters, IsVoter: false).Decide(), Is.EqualTo((Right, skew)));
    }

    [Test]
    public void One_of_two_voters_that_restarts_takes_the_time_of_the_other([Values(Wrong, -Wrong)] long skew) =>
        Assert.That(new ClockVote(null, skew, [new ClockReading(0, 0)], 2, IsVoter: true).Decide(), Is.EqualTo((Right, skew)));

    [Test]
    public void Two_voters_that_both_restart_use_the_earlier_clock()
    {
        var guess = new ClockSetting(0, IsConfirmed: false);
        Assert.That(new ClockVote(null, Wrong, Clocks(0), 2, IsVoter: true).Decide(), Is.EqualTo((guess, Wrong)));
        Assert.That(new ClockVote(guess, Wrong, [], 2, IsVoter: true).Decide(), Is.EqualTo((guess, Wrong)), "the other stops");
        Assert.That(new ClockVote(null, 0, Clocks(Wrong), 2, IsVoter: true).Decide(), Is.EqualTo(((ClockSetting?)null, 0L)));
    }

    [Test]
    public void Among_voters_of_an_earlier_version_a_node_uses_its_own_clock() =>
        Assert.That(new ClockVote(null, Wrong, [], 3, IsVoter: true).Decide(), Is.EqualTo(((ClockSetting?)null, 0L)));

    [Test]
    public void The_only_voter_follows_a_jump_once_it_has_lasted([Values(Wrong, -Wrong)] long skew)
    {
        var vote = new ClockVote(Right, skew, [], 1, IsVoter: true);
        Assert.That(vote.Decide(), Is.EqualTo((Right, skew)));
        Assert.That((vote with { SinceJump = ClockVote.Probation }).Decide(), Is.EqualTo((Right with { EpochMs = skew }, 0L)));
        Assert.That((vote with { Kept = null }).Decide(), Is.EqualTo((Right with { EpochMs = skew }, 0L)), "after a restart");
    }

    [Test]
    public void An_exit_follows_the_only_voter_unless_only_that_one_has_jumped([Values(Wrong, -Wrong)] long skew)
    {
        Assert.That(new ClockVote(null, skew, [new ClockReading(0, 0)], 1, IsVoter: false).Decide(), Is.EqualTo((Right, skew)));
        Assert.That(new ClockVote(Right, skew, [new ClockReading(0, 0)], 1, IsVoter: false).Decide(), Is.EqualTo((Right, skew)));
        Assert.That(new ClockVote(Right, 0, [new ClockReading(skew, skew)], 1, IsVoter: false).Decide(), Is.EqualTo((Right, -skew)));
        Assert.That(
            new ClockVote(Right with { EpochMs = skew }, 0, [new ClockReading(0, 0)], 1, IsVoter: false).Decide(),
            Is.EqualTo((Right, 0L)),
            "the voter is corrected"
        );
    }

    [Test]
    public void A_clock_that_is_set_ignores_a_jump_and_keeps_running()
    {
        var time = new ManualTimeProvider();
        var system = new SkewedClock(time);
        var clock = new FleetClock(system);
        clock.Setting = new ClockSetting(clock.EpochOf(clock.SystemUnixMs), IsConfirmed: true);

        system.Skew = TimeSpan.FromDays(40);
        time.Advance(TimeSpan.FromHours(1));
        Assert.That(clock.GetUtcNow(), Is.EqualTo(time.GetUtcNow()));

        clock.Setting = null;
        Assert.That(clock.GetUtcNow(), Is.EqualTo(system.GetUtcNow()));
    }

    private static ClockReading[] Clocks(params long[] epochs) => [.. epochs.Select(epoch => new ClockReading(epoch, null))];
}
