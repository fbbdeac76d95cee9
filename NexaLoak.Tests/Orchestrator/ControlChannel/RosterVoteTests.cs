using System.Net;
using NexaLoak.Orchestrator.Features.ControlChannel.Exit;
using NexaLoak.Orchestrator.Protos;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.ControlChannel;

[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class RosterVoteTests
{
    private static readonly KnownVoter[] Three = Known(1, 2, 3);
    private static readonly Roster Healthy = Of(1, 2, 3);

    private readonly ManualTimeProvider _time = new();
    private readonly RosterVote _vote;

    public RosterVoteTests() => _vote = new RosterVote(_time);

    private static Roster[] Takeovers => [Of(3), new(Healthy) { Revocations = { "n1", "n2" } }, new(Healthy) { Certificate = "promoted" }];

    [TestCaseSource(nameof(Takeovers))]
    public void One_voter_never_prevails_over_a_majority_even_if_it_answers_first_after_a_long_outage(Roster takeover)
    {
        Assert.That(_vote.Decide(Three, []), Is.Null);
        _time.Advance(TimeSpan.FromDays(1));
        Assert.That(_vote.Decide(Three, [takeover]), Is.Null);

        for (int round = 0; round < 3; round++)
        {
            Assert.That(_vote.Decide(Three, [takeover, Healthy, Healthy.Clone()]), Is.EqualTo(Healthy));
            _time.Advance(RosterVote.Timeout);
            Assert.That(_vote.Decide(Three, [takeover]), Is.Null, "the majority holds an election");
        }
    }

    [Test]
    public void A_survivor_is_followed_once_no_majority_has_answered_for_a_while()
    {
        Assert.That(_vote.Decide(Three, [Of(3)]), Is.Null);
        _time.Advance(RosterVote.Timeout);

        Assert.That((_vote.Decide(Three, [Of(3)]), _vote.HasMajority), Is.EqualTo((Of(3), false)));
    }

    [Test]
    public void Without_a_majority_a_voter_that_keeps_the_others_is_preferred()
    {
        _vote.Decide(Three, [Of(3), Healthy]);
        _time.Advance(RosterVote.Timeout);

        Assert.That(_vote.Decide(Three, [Of(3), Healthy]), Is.EqualTo(Healthy));
    }

    [Test]
    public void A_removal_by_the_majority_and_a_change_by_the_only_voter_count_at_once()
    {
        Assert.That(_vote.Decide(Three, [Healthy, Of(1, 2), Of(1, 2)]), Is.EqualTo(Of(1, 2)));
        Assert.That(_vote.Decide(Known(1), [Of(1, 2)]), Is.EqualTo(Of(1, 2)));
    }

    [Test]
    public void Only_leaving_out_most_voters_is_dissent()
    {
        Assert.That(RosterVote.Dissents(Of(3), Three), Is.True);
        Assert.That(RosterVote.Dissents(Of(2, 3, 4), Three), Is.False);
        Assert.That(RosterVote.Dissents(Of(1), Known(1, 2)), Is.False);
    }

    private static KnownVoter[] Known(params ulong[] ids) =>
        [.. ids.Select(id => new KnownVoter($"n{id}", id, new(IPAddress.Loopback, 1)))];

    private static Roster Of(params ulong[] ids) => new() { Voters = { ids.Select(id => new VoterPlace { RaftId = id }) } };
}
