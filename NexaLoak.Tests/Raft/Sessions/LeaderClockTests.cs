using NexaLoak.Tests.Node;
using NUnit.Framework;
using Raft.Core.Consensus;
using Raft.Core.Log;
using Raft.Core.Membership;
using Raft.Core.Node;
using Raft.Core.Sessions;
using Raft.Core.Storage;

namespace NexaLoak.Tests.Sessions;

/// <summary>The time that node 1, as leader, writes into commands.</summary>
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

    /// <summary>One clock is a year ahead. Only the listed members have reported theirs.</summary>
    [TestCase("145", "124", "", "2", 1, TestName = "An_outgoing_voter_outvotes_the_leader")]
    [TestCase("145", "124", "", "25", 1, TestName = "Both_halves_outvote_the_leader")]
    [TestCase("145", "124", "", "25", 5, TestName = "A_joining_voter_whose_clock_is_ahead_is_outvoted")]
    [TestCase("1", "123", "", "2", 1, TestName = "A_leader_that_will_be_the_sole_voter_is_outvoted")]
    [TestCase("2", "123", "", "23", 2, TestName = "A_follower_that_will_be_the_sole_voter_is_outvoted")]
    [TestCase("234", "123", "", "23", 1, TestName = "An_outgoing_leader_is_outvoted")]
    [TestCase("123", "", "4", "4", 1, TestName = "A_learner_outvotes_a_leader_that_knows_no_other_clock")]
    [TestCase("1", "", "2", "2", 2, TestName = "A_sole_voter_ignores_a_learner_whose_clock_is_ahead")]
    [TestCase("1", "", "", "", 0, TestName = "A_sole_voter_uses_its_own_clock")]
    [TestCase("123", "", "", "", 0, TestName = "A_leader_of_older_versions_uses_its_own_clock")]
    public void Configurations(string voters, string outgoing, string learners, string reporting, int wrong)
    {
        var time = new ManualTimeProvider();
        DateTimeOffset now = wrong == 1 ? time.GetUtcNow() - _year : time.GetUtcNow();
        var configuration = new ClusterConfiguration(Parse(voters), Parse(outgoing), Parse(learners));
        ClusterClock clock = Create(SessionStateMachine.Over(new JournalMachine()), time, configuration);
        foreach (NodeId peer in Parse(reporting))
        {
            Report(clock, peer, peer.Value == (ulong)wrong ? now + _year : now);
        }

        Assert.That(Stamp(clock), Is.EqualTo(now));

        static IEnumerable<NodeId> Parse(string digits) => digits.Select(digit => new NodeId((ulong)(digit - '0')));
    }

    [Test]
    public void A_leader_that_hears_nobody_for_long_is_still_outvoted()
    {
        var time = new ManualTimeProvider();
        ClusterClock clock = Create(SessionStateMachine.Over(new JournalMachine()), time);
        Report(clock, Ids[1], time.GetUtcNow() - _year);

        time.Advance(TimeSpan.FromMinutes(1));

        Assert.That(Stamp(clock), Is.EqualTo(time.GetUtcNow() - _year));
    }

    [Test]
    public async Task A_witness_reports_its_clock_whatever_its_state_machine()
    {
        var configuration = new ClusterConfiguration(Ids, witnesses: [Ids[2]]);
        await using var cluster = new NodeCluster(3, configure: options => options with { Configuration = configuration });
        var reported = new TaskCompletionSource<ulong>(TaskCreationOptions.RunContinuationsAsynchronously);
        cluster.Tamper = message =>
        {
            if (message is { Type: MessageType.HeartbeatResponse, Term: > 0 } && message.From == Ids[2])
            {
                reported.TrySetResult(message.WallClock);
            }

            return message;
        };

        Assert.That(await reported.Task.WaitAsync(Eventually.Limit), Is.Positive);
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

    private static ClusterClock Create(SessionStateMachine machine, TimeProvider time, ClusterConfiguration? configuration = null)
    {
        configuration ??= new ClusterConfiguration(Ids);
        var core = new RaftCore(Ids[0], configuration, new RaftOptions(), RecoveredState.Empty, new MemoryStorage(), 0);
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
