using NUnit.Framework;
using Raft.Core.Node;

namespace NexaLoak.Tests.Node;

/// <summary>When a leader hands over because its disk is slower than the others'.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class SlowDiskTests
{
    private static readonly TimeSpan SlowSync = RealTime.Tick * 3;

    /// <summary>A letter a tick: the disk is late (L), keeps up (k), hangs (h) or is idle (.), or is late in a new term (T).</summary>
    [TestCase(4, "LLLL", new[] { 4 }, TestName = "A_disk_that_is_always_late_costs_leadership")]
    [TestCase(4, "L..L..L..L", new[] { 10 }, TestName = "Idle_ticks_count_neither_way")]
    [TestCase(4, "LLLkLLLkLLLkLLL", new int[0], TestName = "A_disk_that_keeps_up_one_time_of_four_is_sound")]
    [TestCase(4, "kkkkkkLLLL", new[] { 10 }, TestName = "Good_times_are_not_saved_up")]
    [TestCase(4, "Lhhhhhhhh", new int[0], TestName = "One_long_pause_is_no_slow_disk")]
    [TestCase(6, "LhhLhhL", new[] { 7 }, TestName = "The_time_that_commands_wait_counts_however_few_syncs_end")]
    [TestCase(4, "LLLTLLL", new[] { 7 }, TestName = "Each_term_counts_anew")]
    [TestCase(2, "LLLLLLLLLLLLLL", new[] { 2, 6, 14 }, TestName = "Each_further_time_takes_twice_as_long")]
    [TestCase(0, "LLLLk", new int[0], TestName = "It_can_be_switched_off")]
    public void The_watch(int limit, string ticks, int[] handsOverAt)
    {
        var watch = new SlowDiskWatch(limit);
        var found = new List<int>();
        ulong term = 1, stable = 0;
        foreach ((int index, char tick) in ticks.Index())
        {
            term += tick == 'T' ? 1u : 0;
            stable += tick == 'h' ? 0 : 1u;
            if (watch.OnTick(term, stable, commit: tick is 'k' or '.' ? stable : stable + 1, last: tick == '.' ? stable : stable + 1))
            {
                found.Add(index + 1);
            }
        }

        Assert.That(found, Is.EqualTo(handsOverAt));
    }

    [Test]
    public void A_doubled_limit_comes_down_again()
    {
        var watch = new SlowDiskWatch(2);
        ulong stable = 0;
        bool IsDue() => watch.OnTick(term: 1, ++stable, commit: stable + 1, last: stable + 1);
        Assert.That(new[] { IsDue(), IsDue() }, Is.EqualTo(new[] { false, true }));
        for (int tick = 0; tick < 80; tick++)
        {
            watch.Relax();
        }

        Assert.That(new[] { IsDue(), IsDue() }, Is.EqualTo(new[] { false, true }));
    }

    [Test]
    public async Task Another_node_takes_over_and_has_all_commands()
    {
        await using var cluster = new NodeCluster(3, configure: options => options with { MaxSlowDiskTicks = 3, MaxWriteStallTicks = int.MaxValue });
        await cluster.ProposeAsync("before");
        RaftNode slow = await cluster.LeaderAsync();
        var commands = new List<string>();

        await Eventually.RepeatAsync(
            async () =>
            {
                commands.Add($"{commands.Count}");
                cluster.Storages[slow.Id].Hang();
                Task proposal = cluster.ProposeAsync(commands[^1]);
                await Task.Delay(SlowSync);
                cluster.Storages[slow.Id].Release();
                await proposal;
                return await cluster.LeaderAsync() != slow;
            },
            "another node leads");

        await Task.WhenAll(commands.Select(cluster.AllHaveApplied));
    }
}
