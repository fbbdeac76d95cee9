using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Users;

/// <summary>Which secret opens a subscription, and which the VPN.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class SubscriptionTokenTests
{
    private const string Id = "00000000-0000-4000-8000-000000000001";
    private const string Token = "00000000-0000-4000-8000-000000000002";
    private const string NewId = "00000000-0000-4000-8000-000000000003";
    private const string NewToken = "00000000-0000-4000-8000-000000000004";
    private const long Now = FleetBuilder.Time;
    private const long Later = Now + (4 * TimeSpan.MillisecondsPerDay);

    [Test]
    public void The_token_opens_only_the_subscription_and_the_UUID_only_the_VPN()
    {
        FleetState state = WithAnna(Token);
        state.Send(
            new Command
            {
                PatchUser = new PatchUser { Name = "anna", Note = "edited" },
            }
        );
        Assert.That(Subscriptions(state, Now), Is.EqualTo([Token]));
        Assert.That(state.View.Fleet.Users.Served(Now).Values.Select(user => user.Id), Is.EqualTo([Id]));
    }

    [TestCase(Token, Token)]
    [TestCase("", Id)]
    public void The_URL_from_before_a_renewal_works_for_the_grace_period(string token, string before)
    {
        FleetState state = WithAnna(token);
        Assert.That(Subscriptions(state, Now), Is.EqualTo([before]));

        Assert.That(Renew(state, days: 3).Accepted, Is.True);
        Assert.That(Renew(state, days: 3).Accepted, Is.True, "a retry");

        Assert.That(Subscriptions(state, Now), Is.EqualTo([before, NewToken]));
        Assert.That(Subscriptions(state, Later), Is.EqualTo([NewToken]));
    }

    [Test]
    public void A_renewal_without_a_grace_period_revokes_the_token()
    {
        FleetState state = WithAnna(Token);
        Renew(state, days: 0);
        Assert.That(Subscriptions(state, Now), Is.EqualTo([NewToken]));
    }

    [Test]
    public void A_renewal_by_a_voter_that_has_not_seen_the_upgrade_finish_revokes_the_token_too()
    {
        FleetState state = WithAnna(Token);
        state.Send(
            new Command
            {
                PatchUser = new PatchUser { Name = "anna", NewId = NewId },
            }
        );
        Assert.That(Subscriptions(state, Now), Is.EqualTo([NewId]));
    }

    [Test]
    public void Until_the_upgrade_is_finished_the_state_is_that_of_earlier_versions_and_its_URLs_last()
    {
        FleetState state = WithAnna(Token, isFinished: false);
        FleetUser withoutToken = WithAnna("").View.Fleet.Users.Users["anna"] with { History = default };
        Assert.That(state.View.Fleet.Users.Users.Values, Is.EqualTo([withoutToken]));
        Assert.That(Renew(state, days: 0).Accepted, Is.False);

        state.Send(FleetBuilder.Agree());

        Assert.That(Subscriptions(state, Now), Is.EqualTo([Id]));
    }

    [TestCase(NewId)]
    [TestCase("short")]
    public void A_token_that_is_the_UUID_or_malformed_is_refused(string token) =>
        Assert.That(Renew(WithAnna(Token), days: 0, token).Accepted, Is.False);

    private static FleetState WithAnna(string token, bool isFinished = true)
    {
        var state = new FleetState();
        state.Send(isFinished ? FleetBuilder.Agree() : FleetBuilder.AgreeBefore(Command.KindOneofCase.RenewUser));
        var anna = new UserRecord
        {
            Name = "anna",
            Id = Id,
            Token = token,
        };
        Assert.That(
            state
                .Send(
                    new Command
                    {
                        SaveUsers = new SaveUsers { Users = { anna }, AreNew = true },
                    }
                )
                .Accepted,
            Is.True
        );
        return state;
    }

    private static CommandReply Renew(FleetState state, uint days, string token = NewToken) =>
        state.Send(
            new Command
            {
                RenewUser = new RenewUser
                {
                    Name = "anna",
                    NewId = NewId,
                    NewToken = token,
                    GraceDays = days,
                },
            }
        );

    // As an exit node knows the users.
    private static IEnumerable<string> Subscriptions(FleetState state, long now)
    {
        FleetUsers users = FleetUsers.From(state.View.Fleet.Users.Nameless.ToRecord());
        return ((string[])[Id, Token, NewId, NewToken]).Where(path => users.Find(path, now) is not null);
    }
}
