using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Users;

/// <summary>Whom the fleet lets in, and until when.</summary>
[Parallelizable(ParallelScope.All)]
public sealed class UserTests
{
    private const long Now = FleetBuilder.Time;
    private const string First = "00000000-0000-4000-8000-000000000001";
    private const string Second = "00000000-0000-4000-8000-000000000002";

    [Test]
    public void A_user_whose_time_is_over_or_who_is_off_is_not_let_in()
    {
        FleetUsers users = Fleet(
            new UserRecord { Name = "for ever", Id = First }, new UserRecord { Name = "off", Id = Second, IsOff = true },
            new UserRecord { Name = "for a while", Id = "00000000-0000-4000-8000-000000000003", ExpiresUnixMs = Now + 10 }).View.Fleet.Users;

        Assert.That(Ids(users, Now), Is.EquivalentTo([First, "00000000-0000-4000-8000-000000000003"]));
        Assert.That(users.NextChange(Now), Is.EqualTo(Now + 10));
        Assert.That(Ids(users, Now + 10), Is.EqualTo([First]));
        Assert.That(users.NextChange(Now + 10), Is.EqualTo(long.MaxValue));
    }

    [Test]
    public void The_UUID_from_before_lets_in_for_some_days_under_the_same_name_for_the_engines()
    {
        FleetState state = Fleet(new UserRecord { Name = "anna", Id = First });
        string before = state.View.Fleet.Users.Served(Now).Keys.Single();
        Save(state, new UserRecord { Name = "anna", Id = Second, LastId = First, LastIdUntilUnixMs = Now + 10 });

        FleetUsers users = state.View.Fleet.Users;
        Assert.That(users.Users.Single().Value.Number, Is.EqualTo(1));
        Assert.That(users.Served(Now).Single(user => user.Value.Id == First).Key, Is.EqualTo(before), "so nobody is cut off");
        Assert.That(Ids(users, Now + 10), Is.EqualTo([Second]));
    }

    [Test]
    public void Names_and_UUIDs_belong_to_one_user_and_a_command_may_come_twice()
    {
        FleetState state = Fleet(new UserRecord { Name = "anna", Id = First });

        Assert.That(Save(state, new UserRecord { Name = "anna", Id = First }, isNew: true).Accepted, Is.True, "the same command again");
        Assert.That(Save(state, new UserRecord { Name = "anna", Id = Second }, isNew: true).Reason,
            Does.Contain("The user anna already exists"));
        Assert.That(Save(state, new UserRecord { Name = "bob", Id = First }).Reason, Does.Contain("already belongs to anna"));
        Assert.That(Save(state, new UserRecord { Name = " bob", Id = Second }).Accepted, Is.False);
        Assert.That(state.View.Fleet.Users.Users.Keys, Is.EqualTo(["anna"]));
    }

    [Test]
    public void Whoever_knows_the_users_from_before_needs_only_the_change()
    {
        FleetState state = Fleet(new UserRecord { Name = "anna", Id = First }, new UserRecord { Name = "bob", Id = Second });
        FleetUsers before = state.View.Fleet.Users;
        Save(state, new UserRecord { Name = "anna", Id = First, IsOff = true });
        state.Send(new Command { RemoveUsers = new RemoveUsers { Names = { "bob" } } });
        FleetUsers after = state.View.Fleet.Users;

        UsersChange change = ExitUsers.Changes(before, after, usersPerPart: 2).Single();

        Assert.That((change.Saved.Single().IsOff, change.Removed.Single()), Is.EqualTo((true, "2")));
        Assert.That(before.Nameless.Remove(change.Removed).Set(change.Saved.Select(FleetUser.From)).Users, Is.EqualTo(after.Nameless.Users));
        Assert.That(change.ToString(), Does.Not.Contain("anna").And.Not.Contain("bob"));
    }

    [Test]
    public void An_exit_node_gets_no_signed_token_because_it_contains_the_name()
    {
        var user = new FleetUser { Name = "anna", Number = 1, Id = First, PanelToken = "*5,7,key,YW5uYSw1" };

        Assert.That(ExitUsers.Anonymize(user).PanelToken, Is.EqualTo("*5,7,key"));
    }

    [Test]
    public void A_number_is_never_given_twice()
    {
        FleetState state = Fleet(new UserRecord { Name = "anna", Id = First });
        state.Send(new Command { RemoveUsers = new RemoveUsers { Names = { "anna", "nobody" } } });
        Save(state, new UserRecord { Name = "anna", Id = First });

        Assert.That(state.View.Fleet.Users.Users["anna"].Number, Is.EqualTo(2));
    }

    [Test]
    public void Of_too_many_devices_those_stay_that_came_last_whichever_servers_they_use()
    {
        FleetState state = Fleet(new UserRecord { Name = "anna", Id = First, Devices = 2 }, new UserRecord { Name = "bob", Id = Second });
        foreach (int node in (int[])[1, 2])
        {
            state.Send(FleetBuilder.Register(node), (ulong)node);
        }

        Report(state, 1, 1, 10, 11);
        Report(state, 2, 1, 10);
        Report(state, 1, 2, 10, 11, 12);
        Assert.That(state.View.Fleet.Devices.Refused, Is.Empty, "two addresses on two servers, and somebody without a limit");

        Report(state, 2, 1, 10, 12);
        Assert.That(state.View.Fleet.Devices.Refused, Is.EqualTo([(1UL, 10U)]));
        Assert.That(state.View.Fleet.Devices.OnlyRefused.Devices, Is.Empty);

        Report(state, 1, 1, 11);
        Assert.That(state.View.Fleet.Devices.Refused, Is.EqualTo([(1UL, 10U)]), "it is connected to the other server still");
        Report(state, 2, 1, 12);
        Assert.That(state.View.Fleet.Devices.Refused, Is.Empty);

        Report(state, 2, 1, 10, 12);
        Assert.That(state.View.Fleet.Devices.Refused, Is.EqualTo([(1UL, 11U)]), "it has come anew");
        Save(state, new UserRecord { Name = "anna", Id = First });
        Assert.That(state.View.Fleet.Devices.Refused, Is.Empty, "the limit has gone");
    }

    [Test]
    public void In_a_released_log_the_first_connection_starts_an_on_hold_period()
    {
        var state = new FleetState();
        state.Send(FleetBuilder.AgreeBefore(Command.KindOneofCase.RenameUser));
        Save(state, new UserRecord { Name = "anna", Id = First, HoldMs = 1_000 });
        state.Send(FleetBuilder.Register(1));
        FleetUsers before = state.View.Fleet.Users;
        Assert.That(Ids(before, Now + 10_000), Is.EqualTo([First]));

        Report(state, 1, 1);
        Assert.That(state.View.Fleet.Users, Is.SameAs(before));
        Report(state, 1, 1, 10);
        Report(state, 1, 1, 11);

        FleetUser anna = state.View.Fleet.Users.Users["anna"];
        Assert.That((anna.HoldMs, anna.ExpiresUnixMs), Is.EqualTo((0L, Now + 1_000)));
        Assert.That(state.View.Fleet.Devices.Devices, Is.Empty, "nothing is known of who has no limit");
    }

    [TestCase(0UL, true, false)]
    [TestCase(1UL, true, true)]
    [TestCase(1UL, false, false)]
    public void In_a_released_log_the_first_byte_starts_an_on_hold_period_unless_it_is_older(ulong bytes, bool hasPatches, bool starts)
    {
        var state = new FleetState();
        state.Send(FleetBuilder.AgreeBefore(hasPatches ? Command.KindOneofCase.RenameUser : Command.KindOneofCase.PatchUser));
        state.Send(FleetBuilder.Register(1));
        Save(state, new UserRecord { Name = "anna", Id = First, HoldMs = 1_000 });
        var part = new TrafficPart { Hour = uint.MaxValue, Users = { 1 }, UsersUp = { 0 }, UsersDown = { bytes } };

        CommandReply reply = state.Send(new Command { ReportTraffic = new ReportTraffic { Epoch = 1, Number = 1, Parts = { part } } });

        FleetUser anna = state.View.Fleet.Users.Users["anna"];
        Assert.That(reply.Reason, Is.Empty);
        Assert.That((anna.HoldMs, anna.ExpiresUnixMs), Is.EqualTo(starts ? (0L, Now + 1_000) : (1_000L, 0L)));
    }

    [Test]
    public void A_panels_address_ends_with_the_UUID_that_the_user_had_there()
    {
        FleetState state = Fleet(new UserRecord { Name = "anna", Id = First, PanelToken = "abc" });
        Assert.That(state.View.Fleet.Users.Find("abc", Now)?.Name, Is.EqualTo("anna"));
        Save(state, new UserRecord { Name = "anna", Id = Second, LastId = First, LastIdUntilUnixMs = Now + 10, PanelToken = "abc" });

        Assert.That(state.View.Fleet.Users.Find("abc", Now)?.Name, Is.EqualTo("anna"));
        Assert.That(state.View.Fleet.Users.Find("abc", Now + 10), Is.Null);
        Assert.That(state.View.Fleet.Users.Find("", Now), Is.Null);

        Save(state, new UserRecord { Name = "anna", Id = First, PanelToken = "*1767225600" });
        Assert.That(state.View.Fleet.Users.Find("*1767225600", Now), Is.Null, "that is a time, which anybody can guess");
    }

    private static IEnumerable<string> Ids(FleetUsers users, long time) => users.Served(time).Values.Select(user => user.Id);

    private static void Report(FleetState state, int node, ulong user, params uint[] devices) => Assert.That(
        state.Send(new Command { ReportDevices = new ReportDevices { Users = { new UserDevices { User = user, Devices = { devices } } } } }, (ulong)node).Accepted, Is.True);

    private static FleetState Fleet(params UserRecord[] users)
    {
        var state = new FleetState();
        state.Send(FleetBuilder.Agree());
        Assert.That(state.Send(new Command { SaveUsers = new SaveUsers { Users = { users }, AreNew = true } }).Accepted, Is.True);
        return state;
    }

    private static CommandReply Save(FleetState state, UserRecord user, bool isNew = false) => state.Send(new Command { SaveUsers = new SaveUsers { Users = { user }, AreNew = isNew } });
}
