using NexaLoak.Orchestrator.Api.Access;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Access;

/// <summary>Who comes too fast is refused, cut off, and banned for longer each time.</summary>
[Parallelizable(ParallelScope.All)]
public sealed class FloodGuardTests
{
    [Test]
    public void A_flood_is_refused_then_cut_off_then_banned_for_twice_as_long_each_time()
    {
        var time = new ManualTimeProvider();
        var guard = new FloodGuard(time);
        var bans = new List<int>();
        for (int flood = 0; flood < 8; flood++)
        {
            FloodVerdict[] verdicts = [.. Enumerable.Range(0, 100).Select(_ => guard.Look("mallory", perSecond: 1, atOnce: 5))];
            Assert.That(verdicts.Select(verdict => verdict.Stage).Distinct(), Is.EqualTo([FloodStage.Welcome, FloodStage.Refused, FloodStage.CutOff, FloodStage.Banned]));
            Assert.That(verdicts.Count(verdict => verdict.IsWelcome), Is.EqualTo(5));
            Assert.That(guard.Look("anna", perSecond: 1, atOnce: 5).IsWelcome, Is.True, "others are heard as before");
            bans.Add(verdicts[^1].Seconds);
            time.Advance(verdicts[^1].Pause);
        }

        Assert.That(bans, Is.EqualTo([60, 120, 240, 480, 960, 1_920, 3_600, 3_600]));
    }

    [Test]
    public void Nobody_gets_rid_of_a_ban_by_sending_others()
    {
        var guard = new FloodGuard(new ManualTimeProvider());
        for (int request = 0; request < 100; request++)
        {
            guard.Look("mallory", perSecond: 1, atOnce: 5);
        }

        Assert.That(Enumerable.Range(0, 25_000).Select(other => guard.Look($"other{other}", perSecond: 1, atOnce: 5).IsWelcome), Is.All.True);
        Assert.That(guard.Look("mallory", perSecond: 1, atOnce: 5).Stage, Is.EqualTo(FloodStage.Banned));
    }

    [Test]
    public void Who_is_a_little_too_fast_is_never_banned()
    {
        var time = new ManualTimeProvider();
        var guard = new FloodGuard(time);
        var seen = new HashSet<FloodStage>();
        for (int request = 0; request < 10_000; request++)
        {
            seen.Add(guard.Look("anna", perSecond: 50, atOnce: 50).Stage);
            time.Advance(TimeSpan.FromMilliseconds(15));
        }

        Assert.That(seen, Is.EquivalentTo([FloodStage.Welcome, FloodStage.Refused]));
    }
}
