using NexaLoak.Orchestrator.Features.Traffic;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Traffic;

/// <summary>Padding counts for the server, and not for the user.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class PaddingCreditsTests
{
    private readonly ManualTimeProvider _time = new();
    private readonly PaddingCredits _credits;

    public PaddingCreditsTests() => _credits = new PaddingCredits(_time);

    [Test]
    public void It_is_deducted_once_and_only_from_its_users_downloads()
    {
        _credits.Add(7, 1_000);

        Assert.That(_credits.Deduct([(7, 50, 0), (8, 0, 900), (7, 0, 600)]), Is.EqualTo([(7, 50, 0), (8, 0, 900), (0, 0, 600)]));
        Assert.That(_credits.Deduct([(7, 0, 600)]), Is.EqualTo([(7, 0, 200), (0, 0, 400)]));
        Assert.That(_credits.Deduct([(7, 0, 600)]), Is.EqualTo([(7, 0, 600)]));
    }

    [Test]
    public void What_the_engine_never_counts_expires()
    {
        _credits.Add(7, 1_000);
        _time.Advance(TimeSpan.FromMinutes(1));
        _credits.Deduct([]);

        Assert.That(_credits.Deduct([(7, 0, 600)]), Is.EqualTo([(7, 0, 600)]));
    }

    [Test]
    public void A_flood_of_probes_earns_little()
    {
        const ulong Download = 1 << 30;
        ulong free = 0;
        for (int probe = 0; probe < 1_200; probe++)
        {
            _credits.Add(7, 64 << 10);
            free += Download - _credits.Deduct([(7, 0, Download)])[0].Down;
            _time.Advance(TimeSpan.FromMilliseconds(100));
        }

        Assert.That(free, Is.EqualTo(2 * PaddingCredits.MaxBytes));
    }
}
