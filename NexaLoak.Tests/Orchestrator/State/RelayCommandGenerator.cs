using FsCheck;
using FsCheck.Fluent;
using Google.Protobuf;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Tests.Orchestrator.State;

/// <summary>Commands about servers that are reached through others, over the small world of <see cref="CommandGenerator"/>.</summary>
internal static class RelayCommandGenerator
{
    /// <summary>Servers that lead others' users on, servers behind NAT, and relays that come, fail and go.</summary>
    public static Gen<Command> Relays() =>
        from kind in Gen.Choose(0, 9)
        from one in Gen.Choose(1, 4)
        from other in Gen.Choose(1, 4)
        from number in Gen.Choose(0, 6)
        select kind switch
        {
            0 or 1 => new Command { OfferRelaying = new OfferRelaying { Name = $"n{one}", IsOver = number == 0 } },
            2 => new Command { SeekRelays = new SeekRelays { Through = number == 1 ? "x" : "", Ports = { Enumerable.Range(0, number).Select(port => (uint)port) } } },
            3 or 4 or 5 => new Command { OpenRelay = new OpenRelay { Entry = $"n{one}", Exit = $"n{other}", Secret = ByteString.CopyFrom(new byte[number == 0 ? 1 : 32]), Wish = 29_998 } },
            6 => new Command { CloseRelay = new CloseRelay { Number = (ulong)number } },
            7 => new Command { ReportRelay = new ReportRelay { Number = (ulong)number, Taken = 29_998 + (uint)one } },
            8 => new Command { ReachDirectly = new ReachDirectly { Name = $"n{one}", Address = number == 0 ? "x" : $"10.0.0.{other}" } },
            _ => new Command { ReportRelay = new ReportRelay { Number = (ulong)number, State = (RelayState)other, Trouble = one == 1 ? "closed" : "" } },
        };
}
