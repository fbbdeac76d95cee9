using System.Security.Cryptography;
using Google.Protobuf;
using NexaLoak.Orchestrator.Features.ControlChannel.Exit;
using NexaLoak.Orchestrator.Features.Traffic;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Traffic;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Users;

/// <summary>A large fleet gives the same results as a small one, and a change costs no more in it.</summary>
[Parallelizable]
public sealed class ManyUsersTests
{
    private const int Count = 21_000;
    private const int Online = Count / 3;
    private const long Now = FleetBuilder.Time;
    private const uint Hour = (uint)(Now / TimeSpan.MillisecondsPerHour);

    private static readonly Lazy<FleetData> Large = new(Create);

    private static FleetData Fleet => Large.Value;

    [Test]
    public void A_command_with_its_hash_and_its_changes_allocates_less_than_a_list_of_the_users(
        [Values("edit", "remove", "devices", "traffic")] string kind
    )
    {
        var part = new TrafficPart
        {
            Hour = Hour,
            Users = { 9 },
            UsersUp = { 1 },
            UsersDown = { 1 },
        };
        Command command = kind switch
        {
            "edit" => new()
            {
                PatchUser = new() { Name = "user9", IsOff = true },
            },
            "remove" => new() { RemoveUsers = new() { Names = { "user9" } } },
            "devices" => new()
            {
                ReportDevices = new()
                {
                    Users =
                    {
                        new UserDevices { User = 9, Devices = { 1, 2 } },
                    },
                },
            },
            _ => new()
            {
                ReportTraffic = new()
                {
                    Epoch = 2,
                    Number = 1,
                    Parts = { part },
                },
            },
        };
        int changes = kind is "edit" or "remove" ? 1 : 0;
        Assert.That(Run(), Is.EqualTo((true, changes, changes, kind == "remove" ? Online - 1 : Online)));

        long before = GC.GetAllocatedBytesForCurrentThread();
        Run();
        Assert.That(GC.GetAllocatedBytesForCurrentThread() - before, Is.LessThan(Count * IntPtr.Size));

        (bool, int, int, int) Run()
        {
            FleetData next = Apply(Fleet, command);
            return (
                new FleetView(1, next).StateHash != new FleetView(1, Fleet).StateHash,
                ExitUsers.Changes(Fleet.Users, next.Users, usersPerPart: 1).Count(),
                next.Users.AccessChangesSince(Fleet.Users, Now, Now + 1).Count(),
                next.Traffic.CountOnline(Now)
            );
        }
    }

    [Test]
    public void A_change_of_all_users_allocates_little_more_than_their_new_versions()
    {
        var change = new ChangeUsers
        {
            Selection = UserSelections.Of(Fleet.Users.Users.Values),
            Patch = new() { IsOff = true },
        };

        long before = GC.GetAllocatedBytesForCurrentThread();
        FleetData next = Apply(Fleet, new Command { ChangeUsers = change });

        Assert.That((GC.GetAllocatedBytesForCurrentThread() - before) / Count, Is.LessThan(3_000));
        Assert.That(next.Users.Users.Values.Count(user => user.IsOff), Is.EqualTo(Count));
    }

    [Test]
    public void Removing_most_users_costs_little_and_keeps_the_indexes_of_the_rest()
    {
        FleetUser kept = Fleet.Users.Users["user9"];
        FleetData fleet = Fleet with { Users = Fleet.Users.Set(kept with { Name = "USER8", Number = Count + 1, Id = "other" }) };
        var change = new ChangeUsers { Selection = UserSelections.Of(Fleet.Users.Users.Values.Except([kept])), Removes = true };

        long before = GC.GetAllocatedBytesForCurrentThread();
        FleetUsers rest = Apply(fleet, new Command { ChangeUsers = change }).Users;

        Assert.That((GC.GetAllocatedBytesForCurrentThread() - before) / Count, Is.LessThan(500));
        Assert.That(rest.Users.Values.Select(user => (user.Name, user.NeedsExactName)), Is.EqualTo([("USER8", true), ("user9", false)]));
        Assert.That(rest.OwnersOf(kept.Id).Concat(rest.Named("User9")), Is.EqualTo([kept, kept]));
        Assert.That(rest.NumbersGiven, Is.EqualTo(Fleet.Users.NumbersGiven));
        Assert.That(rest.AccessDigest, Is.EqualTo(FleetUsers.From(rest.ToRecord()).AccessDigest));
    }

    [Test]
    public void A_snapshot_in_small_parts_is_the_whole_snapshot_to_any_parser()
    {
        var view = new FleetView(7, Fleet);
        FleetSnapshot whole = FleetSnapshotCodec.Encode(view);
        using var content = new MemoryStream();
        SnapshotParts.Write(view, content);
        content.Position = 0;

        FleetView restored = SnapshotParts.Read(content, FleetUsers.None);

        Assert.That(SnapshotParts.Of(view).Max(part => part.CalculateSize()), Is.LessThan(64 << 10));
        Assert.That(FleetSnapshot.Parser.ParseFrom(content.ToArray()), Is.EqualTo(whole));
        Assert.That(FleetSnapshotCodec.Encode(restored), Is.EqualTo(whole));
        Assert.That((restored.StateHash, restored.Fleet.Traffic.CountOnline(Now)), Is.EqualTo((view.StateHash, Online)));
    }

    [Test]
    public void Before_an_upgrade_is_finished_the_hash_is_that_of_earlier_versions()
    {
        var view = new FleetView(7, Fleet with { AgreedKinds = Fleet.AgreedKinds.Remove((uint)Command.KindOneofCase.ChangeUsers) });

        Assert.That(view.StateHash, Is.EqualTo(Convert.ToHexStringLower(SHA256.HashData(FleetSnapshotCodec.Encode(view).ToByteArray()))));
    }

    [Test]
    public void A_server_counts_the_users_of_all_its_reports_as_online()
    {
        Assert.That(Figures.CountOnline(Fleet.Traffic.Servers["n1"], Now), Is.EqualTo(Online).And.GreaterThan(TrafficCommands.MostUsers));
        Assert.That(Fleet.Traffic.CountOnline(Now + UserTraffic.OnlineMs), Is.Zero);
    }

    [Test]
    public void An_exit_node_keeps_its_users_until_the_last_part_has_arrived()
    {
        FleetUsers known = FleetUsers.None.Set(
            new FleetUser
            {
                Name = "removed",
                Number = Count + 1,
                Id = "a",
            }
        );
        var received = new ReceivedUsers();
        foreach (UsersChange part in ExitUsers.Changes(FleetUsers.None, Fleet.Users, usersPerPart: 500))
        {
            Assert.That(received.Take(new SessionNews { UsersPart = part }, known), Is.SameAs(known));
        }

        FleetUsers users = received.Take(new SessionNews { Extract = new() { Users = new() } }, known);

        Assert.That(users.ChangesSince(Fleet.Users.Nameless), Is.Empty);
    }

    [TestCase(10)]
    [TestCase(70_000)]
    public void A_node_that_resumes_saved_engine_counters_charges_only_what_is_new(int users)
    {
        var response = new QueryStatsResponse();
        response.Stat.AddRange(
            Enumerable
                .Range(1, users)
                .Select(user => new EngineCount { Name = $"user>>>nexaloak-user-{user}-0a1b2c3d>>>traffic>>>uplink", Value = 100 })
        );
        var first = new EngineCounters(ByteString.Empty);
        ByteString saved = first.Save(first.Compare(new(response.ToByteArray())));
        response.Stat[4].Value += 7;

        Assert.That(new EngineCounters(saved).Compare(new(response.ToByteArray())).Passed, Is.EqualTo([(5UL, 7UL, 0UL)]));
        Assert.That(saved.Length, Is.LessThan(1 << 20));
    }

    private static FleetData Create()
    {
        FleetData fleet = Apply(Apply(FleetData.Empty, FleetBuilder.Agree()), FleetBuilder.Register(1));
        foreach (int[] some in Enumerable.Range(1, Count).Chunk(UserCommands.MostAtOnce))
        {
            IEnumerable<UserRecord> users = some.Select(i => new UserRecord
            {
                Name = $"user{i}",
                Id = Guid.NewGuid().ToString(),
                Devices = 1,
            });
            IEnumerable<UserDevices> devices = some.Where(i => i % 3 == 0)
                .Select(i => new UserDevices { User = (ulong)i, Devices = { 1 } });
            fleet = Apply(
                fleet,
                new Command
                {
                    SaveUsers = new() { AreNew = true, Users = { users } },
                }
            );
            fleet = Apply(fleet, new Command { ReportDevices = new() { Users = { devices } } });
        }

        var book = new TrafficBook([], epoch: 1, _ => { });
        book.Add(Hour, [.. Enumerable.Range(1, Online).Select(i => (3 * (ulong)i, 1_000UL, 200_000UL))]);
        while (book.Next(fleet.Traffic.Servers.GetValueOrDefault("n1", ServerTraffic.None)) is { } report)
        {
            fleet = Apply(fleet, new Command { ReportTraffic = report });
        }

        return fleet;
    }

    private static FleetData Apply(FleetData fleet, Command command)
    {
        (command.Proposer, command.Term, command.TimeUnixMs) = (1, 1, Now);
        Transition result = FleetCommands.Apply(fleet, command, committedTerm: 1);
        return result.Reply.Accepted ? result.Fleet : throw new InvalidOperationException(result.Reply.ToString());
    }
}
