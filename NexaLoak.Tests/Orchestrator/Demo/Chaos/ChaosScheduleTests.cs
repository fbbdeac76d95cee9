using NexaLoak.Orchestrator.Demo.Chaos.Schedule;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Demo.Chaos;

public sealed class ChaosScheduleTests
{
    [Test]
    public void A_seed_always_gives_the_same_faults_and_another_seed_gives_others()
    {
        PlannedFault[] first = FaultsOf(7, 600);
        Assert.That(FaultsOf(7, 600), Is.EqualTo(first).And.Not.EqualTo(FaultsOf(8, 600)));
    }

    [Test]
    public void A_shorter_run_of_a_seed_is_the_beginning_of_a_longer_one()
    {
        Assert.That(FaultsOf(7, 300).Where(fault => fault.To < 300), Is.Not.Empty.And.SubsetOf(FaultsOf(7, 600)));
    }

    [Test]
    public void The_faults_of_a_lane_never_overlap_and_end_with_the_run([Values(30, 600, 21_600)] int seconds)
    {
        foreach (int seed in Enumerable.Range(0, 50).Append(int.MaxValue))
        {
            Assert.That(FaultsOf(seed, seconds), Has.Length.AtLeast(2));
            foreach (IReadOnlyList<PlannedFault> lane in ChaosSchedule.Create(seed, seconds))
            {
                int[] times = [0, .. lane.SelectMany(fault => (int[])[fault.From, fault.To]), seconds + 1];
                Assert.That(times.Zip(times.Skip(1)).All(pair => pair.First < pair.Second), Is.True, $"seed {seed}");
            }
        }
    }

    [Test]
    public void Six_seeds_of_ten_minutes_have_every_fault_and_outages_that_outlast_the_limit_on_a_wrong_status()
    {
        PlannedFault[] faults = [.. Enumerable.Range(1, 6).SelectMany(seed => FaultsOf(seed, 600))];

        Assert.That(
            faults.Select(fault => fault.Kind).Distinct(),
            Is.EquivalentTo(typeof(Faults).GetFields().Select(field => field.GetRawConstantValue()))
        );
        Assert.That(
            faults.Where(fault => fault.To - fault.From > 70).Select(fault => fault.Kind),
            Is.SupersetOf((string[])[Faults.Kill, Faults.CutEgress, Faults.Ban])
        );
    }

    [Test]
    public void No_DPI_stall_outlasts_the_time_that_the_judge_excuses()
    {
        Assert.That(
            FaultsOf(1, 21_600).Where(fault => fault.Kind == Faults.DpiStall).Select(fault => fault.To - fault.From),
            Is.Not.Empty.And.All.LessThan(ChaosSchedule.ShortSeconds)
        );
    }

    private static PlannedFault[] FaultsOf(int seed, int seconds) => [.. ChaosSchedule.Create(seed, seconds).SelectMany(lane => lane)];
}
