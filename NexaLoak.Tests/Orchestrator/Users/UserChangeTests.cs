using System.Globalization;
using Google.Protobuf;
using NexaLoak.Orchestrator.Fleet.Traffic;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;
using NexaLoak.Tests.Orchestrator.Traffic;
using NUnit.Framework;
using static NexaLoak.Tests.Orchestrator.Traffic.CountingFleet;

namespace NexaLoak.Tests.Orchestrator.Users;

/// <summary>Extensions, calendar resets and names in the state machine.</summary>
[Parallelizable]
public sealed class UserChangeTests
{
    [TestCase(Start + Day, 0, Start + (31 * Day), 0)]
    [TestCase(Start - Day, 0, Start + (30 * Day), 0)]
    [TestCase(0, Day, 0, 31 * Day)]
    [TestCase(0, 0, 0, 0)]
    public void An_extension_that_commits_twice_adds_once(long expires, long hold, long newExpires, long newHold)
    {
        var fleet = new CountingFleet();
        fleet.Send(
            ForAnna(
                new()
                {
                    Patch = new() { ExpiresUnixMs = expires, HoldMs = hold },
                }
            )
        );
        fleet.Pass(hold == 0 ? 100UL : 0);
        Command extend = ForAnna(new() { AddMs = 30 * Day, AddBytes = 5 });
        (extend.Action, extend.RequestId) = ("extendUser", ByteString.CopyFrom(new byte[16]));

        fleet.Send(extend);
        fleet.Send(extend);

        Assert.That((fleet.Anna.ExpiresUnixMs, fleet.Anna.HoldMs, fleet.Anna.QuotaBytes), Is.EqualTo((newExpires, newHold, 105UL)));
        Assert.That(fleet.Anna.IsServed(Start), Is.True);
    }

    [TestCase(Start + (5 * Day), 0, Start + (2 * Day), 0)]
    [TestCase(Start + Day, 0, Start - (2 * Day), 0)]
    [TestCase(3 * Day, 0, 1, 0)]
    [TestCase(0, 5 * Day, 0, 2 * Day)]
    [TestCase(0, 3 * Day, Start, 0)]
    [TestCase(0, 0, 0, 0)]
    public void Taking_time_back_never_makes_an_account_unlimited(long expires, long hold, long newExpires, long newHold)
    {
        var fleet = new CountingFleet();
        var terms = new PatchUser { ExpiresUnixMs = expires, HoldMs = hold };
        fleet.Send(ForAnna(new() { Patch = terms }));

        fleet.Send(ForAnna(new() { AddMs = -3 * Day }));

        Assert.That((fleet.Anna.ExpiresUnixMs, fleet.Anna.HoldMs), Is.EqualTo((newExpires, newHold)));
    }

    [Test]
    public void Time_is_not_taken_back_while_a_server_may_refuse_it()
    {
        var fleet = new CountingFleet(isGuarded: false);
        fleet.Send(FleetBuilder.AgreeBefore(Command.KindOneofCase.RenameUser));

        Assert.That(fleet.TrySend(ForAnna(new() { AddMs = -Day })).Reason, Does.Contain("upgrade finish"));
    }

    [TestCase(31u, "2027-02-27", "2027-01-31", "2027-02-28")]
    [TestCase(31u, "2027-02-28", "2027-02-28", "2027-03-31")]
    [TestCase(30u, "2028-02-28", "2028-01-30", "2028-02-29")]
    [TestCase(15u, "2028-01-01", "2027-12-15", "2028-01-15")]
    public void A_monthly_period_follows_the_calendar(uint day, string now, string start, string end)
    {
        var user = FleetUser.From(new UserRecord { ResetDayOfMonth = day });
        Assert.That((Quota.PeriodAt(user, At(now)), Quota.NextReset(user, At(now))), Is.EqualTo((At(start), At(end))));

        static long At(string date) => DateTimeOffset.Parse($"{date}T00:00Z", CultureInfo.InvariantCulture).ToUnixTimeMilliseconds();
    }

    [Test]
    public void A_new_schedule_keeps_the_usage_until_its_first_reset()
    {
        const long Later = Start + (70 * Day);
        var fleet = new CountingFleet();
        fleet.Pass(100, Later);

        fleet.Send(ForAnna(new() { ResetDayOfMonth = 1 }), Later);
        long reset = Quota.NextReset(fleet.Anna, Later);
        Assert.That((fleet.Used(reset - 1), fleet.Used(reset), fleet.Anna.UsedUpUntilUnixMs), Is.EqualTo((100UL, 0UL, reset)));

        fleet.Send(ForAnna(new() { Patch = new() { ResetDays = 0 } }), Later);
        Assert.That((fleet.Used(reset), fleet.Anna.IsServed(reset)), Is.EqualTo((100UL, false)));
    }

    [Test]
    public void Similar_names_from_before_the_upgrade_stay_separate()
    {
        var fleet = new CountingFleet(isGuarded: false);
        fleet.Send(Add("Anna"));
        Assert.That(fleet.State.Users.Users["Anna"].ResetDayOfMonth, Is.Zero, "earlier versions do not store the field");
        fleet.Send(FleetBuilder.Agree());

        fleet.Send(ForAnna(new() { AddBytes = 1 }));

        Assert.That(fleet.TrySend(Add("ANNA")).Refusal, Is.EqualTo(RefusalKind.AlreadyExists));
        Assert.That(UserLookup.Get(fleet.State.Users, "anna").QuotaBytes, Is.EqualTo(101));
        Assert.That(UserLookup.Get(fleet.State.Users, "Anna").QuotaBytes, Is.Zero);
        Assert.That(() => UserLookup.Get(fleet.State.Users, "ANNA"), Throws.Exception.Message.Contains("'anna', 'Anna'"));

        fleet.Send(ForAnna(new() { Removes = true }));
        Assert.That(UserLookup.Find(fleet.State.Users, "anna"), Is.Null, "a repeated removal must not reach Anna");
    }

    [Test]
    public void A_user_who_is_no_longer_expired_is_not_removed_as_expired() =>
        Assert.That(new CountingFleet().TrySend(ForAnna(new() { Removes = true, ExpectedState = "expired" })).Accepted, Is.False);

    private static Command ForAnna(ChangeUsers change)
    {
        change.Selection = new UserSelection { Steps = { 1UL } };
        return new Command { ChangeUsers = change };
    }

    private static Command Add(string name)
    {
        var user = new UserRecord
        {
            Name = name,
            Id = Guid.NewGuid().ToString(),
            ResetDayOfMonth = 5,
        };
        return new Command
        {
            SaveUsers = new SaveUsers { AreNew = true, Users = { user } },
        };
    }
}
