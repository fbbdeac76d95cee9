using NUnit.Framework;
using Raft.Core.Groups.Budget;
using Raft.Core.Membership;

namespace NexaLoak.Tests.Groups;

[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class SendBudgetTests
{
    private const long Chunk = 4096;
    private const long Limit = 8 * Chunk;

    private static readonly NodeId _peer = new(2);
    private static readonly TimeSpan _patience = TimeSpan.FromSeconds(1);

    private readonly ManualTimeProvider _time = new();
    private readonly Queue<Leader> _link = [];
    private readonly Queue<Leader> _woken = [];
    private readonly PeerBudget _budget;

    public SendBudgetTests() => _budget = new PeerBudget(Limit, _time);

    [Test]
    public void One_group_leaves_half_to_the_others()
    {
        Assert.That(Start(1)[0].Unacknowledged, Is.EqualTo(Limit / 2));
    }

    [Test]
    public void Groups_take_turns_within_the_limit_and_none_times_out_on_a_slow_link()
    {
        Leader[] leaders = Start(64);

        for (int i = 0; i < 640; i++)
        {
            _time.Advance(_patience / 2);
            Deliver();
            Array.ForEach(leaders, static leader => leader.TakeTurn());

            Assert.That(_link.Count * Chunk, Is.EqualTo(Limit));
            Assert.That(leaders.Count(static leader => leader.Budget.IsQueued(_peer)), Is.EqualTo(64));
        }

        Assert.That(leaders.Skip(2).Select(static leader => leader.Delivered), Is.All.InRange(9, 10));
    }

    [Test]
    public void Groups_that_are_never_acknowledged_give_way_after_one_timeout()
    {
        Leader[] stuck = Start(4);
        _link.Clear();
        Leader late = Start(1)[0];
        Assert.That(late.Unacknowledged, Is.Zero);

        _time.Advance(_patience);
        late.TakeTurn();
        Array.ForEach(stuck, static leader => leader.TakeTurn());

        Assert.That(_link, Has.Count.EqualTo(4).And.All.SameAs(late));
        Assert.That(stuck.Select(static leader => leader.Budget.IsQueued(_peer)), Is.All.False, "so they send again what was lost");

        stuck[0].Unacknowledged = 0;
        stuck[0].TakeTurn();
        Assert.That(stuck[0].Unacknowledged, Is.Positive);
    }

    [Test]
    public void A_small_append_overtakes_the_line()
    {
        Start(64);

        Assert.That(new Leader(this).Budget.MaySend(_peer, unacknowledged: 0, Limit / 1024), Is.True);
    }

    [Test]
    public void Groups_that_stop_leading_release_their_bytes_their_turns_and_their_places()
    {
        Leader[] leaders = Start(64);
        leaders[0].Budget.EndTurn();
        Assert.That(_woken, Is.Not.Empty);

        Array.ForEach(leaders, static leader => leader.Budget.EndTurn());

        Assert.That(Start(1)[0].Unacknowledged, Is.EqualTo(Limit / 2));
    }

    private Leader[] Start(int count)
    {
        Leader[] leaders = [.. Enumerable.Range(0, count).Select(_ => new Leader(this))];
        Array.ForEach(leaders, static leader => leader.TakeTurn());
        return leaders;
    }

    private void Deliver()
    {
        Leader sender = _link.Dequeue();
        sender.Unacknowledged -= Chunk;
        sender.Delivered++;
        sender.TakeTurn();
        while (_woken.TryDequeue(out Leader? woken))
        {
            woken.TakeTurn();
        }
    }

    /// <summary>Has an endless backlog.</summary>
    private sealed class Leader
    {
        private readonly Queue<Leader> _link;

        public Leader(SendBudgetTests test) =>
            (_link, Budget) = (test._link, new GroupBudget(_ => test._budget, _patience, () => test._woken.Enqueue(this)));

        public GroupBudget Budget { get; }

        public long Unacknowledged { get; set; }

        public int Delivered { get; set; }

        public void TakeTurn()
        {
            while (Budget.MaySend(_peer, Unacknowledged, Chunk))
            {
                Unacknowledged += Chunk;
                _link.Enqueue(this);
            }

            Budget.Report(_peer, Unacknowledged);
            Budget.EndTurn();
        }
    }
}
