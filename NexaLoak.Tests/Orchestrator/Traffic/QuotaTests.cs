using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Traffic;

/// <summary>Who is kept out when a limit is used up, and until when.</summary>
[Parallelizable(ParallelScope.All)]
public sealed class QuotaTests
{
    private const long Now = FleetBuilder.Time;
    private const long Day = 86_400_000;
    private const string Id = "00000000-0000-4000-8000-000000000001";

    [Test]
    public void Servers_use_up_a_limit_together_and_the_next_period_begins_anew()
    {
        FleetState state = Fleet(new UserRecord { Name = "anna", Id = Id, QuotaBytes = 100, ResetDays = 30, UsedBytes = 10 });
        Pass(state, 1, 1, 40);
        Assert.That(Anna(state).IsServed(Now), Is.True);
        Pass(state, 2, 1, 50);

        FleetUser anna = Anna(state);
        Assert.That((anna.IsServed(Now), anna.IsServed(Now + (30 * Day) - 1), anna.IsServed(Now + (30 * Day))), Is.EqualTo((false, false, true)));
        Assert.That(state.View.Fleet.Users.NextChange(Now), Is.EqualTo(Now + (30 * Day)));
        Assert.That(Balance.Of(anna, state.View.Fleet.Traffic, Now) is { UploadBytes: 0, DownloadBytes: 100 });
        Assert.That(Balance.Of(anna, state.View.Fleet.Traffic, Now + (30 * Day)).UsedBytes, Is.Zero);
    }

    [Test]
    public void A_greater_limit_or_a_new_beginning_lets_in_again()
    {
        FleetState state = Fleet(new UserRecord { Name = "anna", Id = Id, QuotaBytes = 100 });
        Pass(state, 1, 1, 100);
        Assert.That(Anna(state).IsServed(long.MaxValue - 1), Is.False);

        Save(state, record => record.QuotaBytes = 101);
        Assert.That(Anna(state).IsServed(Now), Is.True);
        Save(state, record => record.QuotaBytes = 50);
        Assert.That(Anna(state).IsServed(Now), Is.False);
        Save(state, record => record.CountedFromUnixMs = Now + 1);
        Assert.That(Anna(state).IsServed(Now), Is.True);
        Assert.That(state.View.Fleet.Traffic.Users[1].Days.Since(0), Is.EqualTo(100), "what has passed has passed");
    }

    [TestCase("50GB", 53_687_091_200UL)]
    [TestCase(" 1.5 tb", 1_649_267_441_664UL)]
    [TestCase("0", 0UL)]
    [TestCase("10 B", 10UL)]
    [TestCase("50", null)]
    [TestCase("-1GB", null)]
    [TestCase("much", null)]
    [TestCase("99999999999TB", null)]
    public void An_amount_is_read_as_people_write_it(string typed, ulong? expected) => Assert.That(ByteSize.Read(typed), Is.EqualTo(expected));

    private static FleetUser Anna(FleetState state) => state.View.Fleet.Users.Users["anna"];

    private static void Pass(FleetState state, int node, ulong number, ulong bytes) => Assert.That(state.Send(
        new Command
        {
            ReportTraffic = new ReportTraffic
            {
                Epoch = 1, Number = number, Parts = { new TrafficPart { Hour = (uint)(Now / 3_600_000), Down = bytes, Users = { 1UL }, UsersUp = { 0UL }, UsersDown = { bytes } } },
            },
        },
        (ulong)node).Accepted, Is.True);

    private static void Save(FleetState state, Action<UserRecord> change)
    {
        UserRecord record = Anna(state).ToRecord();
        change(record);
        Assert.That(state.Send(new Command { SaveUsers = new SaveUsers { Users = { record } } }).Accepted, Is.True);
    }

    private static FleetState Fleet(UserRecord user)
    {
        var state = new FleetState();
        state.Send(FleetBuilder.Agree());
        foreach (int node in (int[])[1, 2])
        {
            state.Send(FleetBuilder.Register(node), (ulong)node);
        }

        Assert.That(state.Send(new Command { SaveUsers = new SaveUsers { Users = { user } } }).Accepted, Is.True);
        return state;
    }
}
