using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Traffic;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Traffic;

/// <summary>Servers, and the user anna with a quota of 100 bytes in 30 days. Commands carry any time, and each passes a snapshot.</summary>
internal sealed class CountingFleet
{
    public const long Start = FleetBuilder.Time;
    public const long Day = TimeSpan.MillisecondsPerDay;

    public CountingFleet(bool isGuarded = true, int servers = 2, long addedAt = Start)
    {
        Send(isGuarded ? FleetBuilder.Agree() : FleetBuilder.AgreeBefore(Command.KindOneofCase.ReportClock));
        for (int node = 1; node <= servers; node++)
        {
            Send(FleetBuilder.Register(node), server: node);
        }

        var anna = new UserRecord
        {
            Name = "anna",
            Id = "00000000-0000-4000-8000-000000000001",
            QuotaBytes = 100,
            ResetDays = 30,
        };
        Send(new Command { SaveUsers = new SaveUsers { Users = { anna } } }, addedAt);
    }

    public FleetData State { get; set; } = FleetData.Empty;

    public FleetUser Anna => State.Users.Users["anna"];

    public static Command Report(ulong number, ulong bytes, long passedAt = Start) =>
        new()
        {
            ReportTraffic = new ReportTraffic
            {
                Epoch = 1,
                Number = number,
                Parts = { Part(bytes, passedAt) },
            },
        };

    public static TrafficPart Part(ulong bytes, long passedAt) =>
        new()
        {
            Hour = (uint)(passedAt / TimeSpan.MillisecondsPerHour),
            Down = bytes,
            Users = { 1UL },
            UsersUp = { 0UL },
            UsersDown = { bytes },
        };

    public ServerTraffic Server(int server) => State.Traffic.Servers.GetValueOrDefault($"n{server}", ServerTraffic.None);

    public ulong Used(long at = Start) => Balance.Of(Anna, State.Traffic, at).DownloadBytes;

    public ulong Month(long at = Start) => Figures.Of(State.Traffic, at).Month;

    public ulong Days(long at = Start) => Figures.Count(State.Traffic.Users[1].Days, at);

    public void Pass(ulong bytes, long at = Start, int server = 1, long? passedAt = null) =>
        Send(Report(Server(server).Number + 1, bytes, passedAt ?? at), at, server);

    public void Send(Command command, long at = Start, int server = 1)
    {
        CommandReply reply = TrySend(command, at, server);
        Assert.That(reply.Accepted, Is.True, reply.Reason);
    }

    public CommandReply TrySend(Command command, long at = Start, int server = 1)
    {
        (command.Proposer, command.Term, command.TimeUnixMs) = ((ulong)server, 1, at);
        Transition done = FleetCommands.Apply(State, command, committedTerm: 1);
        State = FleetSnapshotCodec.Decode(FleetSnapshotCodec.Encode(new FleetView(0, done.Fleet))).Fleet;
        return done.Reply;
    }
}
