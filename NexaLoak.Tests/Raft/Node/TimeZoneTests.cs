using System.Collections.Immutable;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using NexaLoak.Tests.Hosting;
using NexaLoak.Tests.Node.Durable;
using NUnit.Framework;
using Raft.Core.Log;
using Raft.Core.Node;
using Raft.Core.Sessions;
using Raft.Core.StateMachine;
using Raft.Transport.Grpc.Hosting;

namespace NexaLoak.Tests.Node;

/// <summary>Dates on nodes in different time zones. The zone belongs to the whole test process.</summary>
[NonParallelizable]
internal sealed class TimeZoneTests
{
    private const string Berlin = "Europe/Berlin";

    private readonly string? _original = Environment.GetEnvironmentVariable("TZ");

    [SetUp]
    public void RequireZones() => Prerequisites.Require(TimeZoneInfo.TryFindSystemTimeZoneById(Berlin, out _), "tzdata");

    [TearDown]
    public void RestoreZone() => UseZone(_original);

    [TestCase("""{"$type":"slot","At":"2030-03-01T10:00:00"}""", """{"$type":"slot","At":"2030-03-01T10:00:00.0000000+01:00"}""")]
    [TestCase("""{"$type":"slot","At":"2030-07-01"}""", """{"$type":"slot","At":"2030-07-01T00:00:00.0000000+02:00"}""")]
    [TestCase(
        """{ "$type":"plan", "Note":"2030-03-01", "Days":{"2030-03-01":["2030-03-01T10:00Z", null, "2030-03-01T10:00"]} }""",
        """{ "$type":"plan", "Note":"2030-03-01", "Days":{"2030-03-01T00:00:00.0000000+01:00":["2030-03-01T10:00Z", null, """
            + "\"2030-03-01T10:00:00.0000000+01:00\"]} }"
    )]
    [TestCase("""{"$type":"slot","At":"2030-03-01T10:00:00-05:00"}""", null)]
    [TestCase("""{"$type":"slot","At":"2030-03-01T10:00:00\u002B05:00"}""", null)]
    [TestCase("""{"$type":"plan","Note":"2030-03-01"}""", null)]
    [TestCase("""{"$type":"slot","At":"2030-03-01T99"}""", null)]
    [TestCase("\"2030-03-01", null)]
    public void Only_a_missing_offset_is_added(string command, string? expected)
    {
        UseZone(Berlin);
        MissingOffsets offsets = MissingOffsets.For(JsonContract.Harden(JsonSerializerOptions.Default).GetTypeInfo<Order>())!;
        Assert.That(
            offsets.Add(Encoding.UTF8.GetBytes(command)) is { } added ? Encoding.UTF8.GetString(added) : null,
            Is.EqualTo(expected)
        );
    }

    [Test]
    public void A_date_without_an_offset_replays_alike_in_another_zone([Values] bool sessions)
    {
        UseZone(Berlin);
        Planner planner = null!;
        using var cluster = new DurableCluster(1, snapshotEntries: 1000);
        DurableHost host = cluster.Hosts[0];
        host.Substitute = _ => sessions ? SessionStateMachine.Over(planner = new()) : planner = new();
        cluster.Start().Pass(seconds: 3);
        byte[] command = """{"$type":"slot","At":"2030-03-01T10:00:00"}"""u8.ToArray();
        cluster.Await(host.Node.ProposeAsync(sessions ? SessionCodec.Encode(SessionCommand.Plain(default, command)) : command).AsTask());

        Restart(cluster, "UTC");

        Assert.That(host.Node.Status.StateRefusal, Is.Null);
        DateTimeOffset at = ((Slot)planner.State.Single()).At;
        Assert.That((at.Hour, at.Offset), Is.EqualTo((10, TimeSpan.FromHours(1))));
    }

    [Test]
    public void An_existing_entry_is_read_as_before()
    {
        UseZone(Berlin);
        var agenda = new Agenda();
        agenda.Apply(new Entry(1, 1, EntryType.Command, """{"StartsAt":"2030-03-01T09:00:00+00:00"}"""u8.ToArray()));
        Assert.That((agenda.State[0].StartsAt.Hour, agenda.State[0].StartsAt.Kind), Is.EqualTo((10, DateTimeKind.Local)));
    }

    [Test]
    public async Task A_node_names_a_DateTime_when_it_starts()
    {
        await using var applications = new Applications(1, static raft => raft.UseStateMachine<Agenda>());
        await applications.AddWorker().StartAsync();
        Assert.That(applications.Log.Warnings.Where(static line => line.Contains("Meeting.StartsAt uses DateTime")), Has.Exactly(1).Items);
    }

    [Test]
    public void A_refusal_in_another_zone_ends_when_its_advice_is_followed()
    {
        UseZone(Berlin);
        using var cluster = new DurableCluster(1, snapshotEntries: 1000);
        DurableHost host = cluster.Hosts[0];
        host.Substitute = static _ => new Agenda();
        cluster.Start().Pass(seconds: 3);
        cluster.Await(host.Node.ProposeAsync("""{"StartsAt":"2030-03-01T10:00:00+01:00"}"""u8.ToArray()).AsTask());
        cluster.Pass(seconds: 12);

        Restart(cluster, "UTC");
        Assert.That(host.Node.Status.StateRefusal, Does.Contain("State.StartsAt").And.Contain("its previous time zone"));
        Restart(cluster, Berlin);
        Assert.That(host.Node.Status.IsReady, Is.True);
    }

    [Test]
    public void A_divergence_names_its_member_and_ends_without_deleting_data()
    {
        using var cluster = new DurableCluster(3, snapshotEntries: 1000);
        DurableHost odd = cluster.Hosts[2];
        cluster.Hosts.ForEach(host => host.Substitute = _ => new Agenda { Hours = host == odd ? 1 : 0 });
        cluster.Start().Pass(seconds: 3);
        cluster.Await(cluster.Hosts[0].Node.ForwardAsync("""{"StartsAt":"2030-03-01T10:00:00Z"}"""u8.ToArray()).AsTask());
        cluster.Until(() => odd.Node.Status.IsStateDiverged, "the node diverges");
        Assert.That(
            RaftHealth.Evaluate(odd.Node.Status).Reason,
            Does.Contain("(State.StartsAt has other values)").And.Contain("time zone")
        );

        odd.Crash();
        odd.Substitute = static _ => new Agenda();
        odd.Start();
        cluster.Until(() => odd.Node.Status.IsReady, "the corrected node serves");
    }

    private static void UseZone(string? zone)
    {
        Environment.SetEnvironmentVariable("TZ", zone);
        TimeZoneInfo.ClearCachedData();
    }

    private static void Restart(DurableCluster cluster, string zone)
    {
        DurableHost host = cluster.Hosts[0];
        host.Crash();
        UseZone(zone);
        host.Start();
        cluster.Until(() => host.Node.Status is { IsReady: true } or { StateRefusal: not null }, "the node serves or refuses");
    }

    [JsonDerivedType(typeof(Slot), "slot")]
    [JsonDerivedType(typeof(Plan), "plan")]
    private abstract record Order;

    private sealed record Slot(DateTimeOffset At) : Order;

    private sealed record Plan(string Note, Table<DateTimeOffset, ImmutableList<DateTimeOffset?>> Days) : Order;

    private sealed record Meeting(DateTime StartsAt);

    private sealed class Planner() : JsonStateMachine<ImmutableList<Order>, Order, bool>([])
    {
        protected override (ImmutableList<Order>, bool) Apply(ImmutableList<Order> state, Order command) => (state.Add(command), true);
    }

    private sealed class Agenda() : JsonStateMachine<ImmutableList<Meeting>, Meeting, bool>([])
    {
        /// <summary>Stands for another time zone, which one process cannot have for one of its nodes.</summary>
        public int Hours { get; init; }

        protected override (ImmutableList<Meeting>, bool) Apply(ImmutableList<Meeting> state, Meeting command) =>
            (state.Add(new(command.StartsAt.AddHours(Hours))), true);
    }
}
