using Google.Protobuf;
using NexaLoak.Orchestrator.Features.Relays;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Relays;

/// <summary>Short ways to a fleet in which servers are reached through others.</summary>
internal static class RelayFleet
{
    public const long Now = FleetBuilder.Time;

    public static ByteString Secret { get; } = ByteString.CopyFrom(new byte[32]);

    /// <summary>Four servers of which three vote.</summary>
    public static FakeLog LedBy(params string[] entries) => LedBy(4, [1, 2, 3], entries);

    public static FakeLog LedBy(int servers, ulong[] voters, params string[] entries)
    {
        var log = new FakeLog();
        log.Send(FleetBuilder.Agree());
        log.AddHealthyNodes(servers);
        log.Send(new Command { SetVoters = new SetVoters { RaftIds = { voters } } });
        foreach (string entry in entries)
        {
            log.Send(new Command { OfferRelaying = new OfferRelaying { Name = entry } });
        }

        return log;
    }

    /// <summary>What a server says that is behind NAT.</summary>
    public static Command Hide(string through = "", params uint[] ports) => new() { SeekRelays = new SeekRelays { Through = through, Ports = { ports } } };

    /// <summary>A server's connections freeze, and others are to lead its users there; or no longer.</summary>
    public static Command Ban(string name, BanState state = BanState.Standing) => new() { JudgeBan = new JudgeBan { Name = name, State = state, Reach = ReachClass.Frozen, Networks = { "AS1" } } };

    public static Command Open(string entry, string exit, uint wish) => new() { OpenRelay = new OpenRelay { Entry = entry, Exit = exit, Wish = wish, Secret = Secret } };

    public static Command Tell(ulong number, RelayState state) => new() { ReportRelay = new ReportRelay { Number = number, State = state } };

    public static string Plan(FakeLog log, long now = Now) => string.Join(", ", RelayPlanner.Plan(log.State.View.Fleet, now)
        .Select(command => command.OpenRelay is { } open ? $"open {open.Entry}>{open.Exit}" : $"close {command.CloseRelay.Number}"));

    public static void Carry(FakeLog log, long now = Now)
    {
        foreach (Command command in RelayPlanner.Plan(log.State.View.Fleet, now))
        {
            command.OpenRelay?.Secret = Secret;
            Assert.That(log.Send(command).Accepted, Is.True);
        }
    }
}
