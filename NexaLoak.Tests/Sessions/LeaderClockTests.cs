using NexaLoak.Tests.Node;
using NUnit.Framework;
using Raft.Core.Consensus;
using Raft.Core.Log;
using Raft.Core.Membership;
using Raft.Core.Node;
using Raft.Core.Sessions;
using Raft.Core.Storage;

namespace NexaLoak.Tests.Sessions;

/// <summary>The time that node 1, as leader of three, writes into commands.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class LeaderClockTests
{
    private static readonly NodeId[] Ids = [new(1), new(2), new(3)];

    private readonly TimeSpan _year = TimeSpan.FromDays(365);

    [TestCase(1, 0, 0, TestName = "A_leader_whose_clock_is_ahead_is_outvoted")]
    [TestCase(-1, 0, 0, TestName = "A_leader_whose_clock_is_behind_is_outvoted")]
    [TestCase(0, 1, 0, TestName = "A_follower_whose_clock_is_ahead_is_outvoted")]
    [TestCase(0, 0, -1, TestName = "A_follower_whose_clock_is_behind_is_outvoted")]
    [TestCase(1, 0, null, TestName = "Of_two_clocks_the_earlier_counts")]
    public void Years_that_each_clock_is_wrong(int leader, int second, int? third)
    {
        var time = new ManualTimeProvider();
        DateTimeOffset now = time.GetUtcNow() - (_year * leader);
        ClusterClock clock = Create(SessionStateMachine.Over(new JournalMachine()), time);
        Report(clock, Ids[1], now + (_year * second));
        if (third is { } years)
        {
            Report(clock, Ids[2], now + (_year * years));
        }

        Assert.That(Stamp(clock), Is.EqualTo(now));
    }

    [Test]
    public void A_log_that_is_ahead_keeps_moving_until_the_clocks_catch_up()
    {
        var time = new ManualTimeProvider();
        var machine = SessionStateMachine.Over(new JournalMachine());
        DateTimeOffset ahead = time.GetUtcNow().AddSeconds(10);
        machine.Apply(new Entry(1, 1, EntryType.Command, SessionCodec.Encode(SessionCommand.Plain(ahead, default))));
        ClusterClock clock = Create(machine, time);
        clock.Tick();

        time.Advance(TimeSpan.FromSeconds(10));
        Assert.That(Stamp(clock), Is.EqualTo(ahead.AddSeconds(9)));
        time.Advance(TimeSpan.FromSeconds(100));
        Assert.That(Stamp(clock), Is.EqualTo(time.GetUtcNow()));
    }

    private static ClusterClock Create(SessionStateMachine machine, TimeProvider time)
    {
        var core = new RaftCore(Ids[0], new ClusterConfiguration(Ids), new RaftOptions(), RecoveredState.Empty, new MemoryStorage(), 0);
        return new ClusterClock(core, machine, time, TimeSpan.FromSeconds(5));
    }

    private static void Report(ClusterClock clock, NodeId from, DateTimeOffset time) => clock.Observe(
        new Message { Type = MessageType.HeartbeatResponse, From = from, To = Ids[0], WallClock = (ulong)time.ToUnixTimeMilliseconds() });

    private static DateTimeOffset Stamp(ClusterClock clock)
    {
        byte[] wrong = SessionCodec.Encode(SessionCommand.Plain(new DateTimeOffset(2999, 1, 1, 0, 0, 0, TimeSpan.Zero), default));
        Assert.That(SessionCodec.TryDecode(clock.Stamp(wrong), out SessionCommand stamped), Is.True);
        return DateTimeOffset.FromUnixTimeMilliseconds((long)stamped.Time);
    }
}
