using System.Diagnostics;
using System.Globalization;
using Google.Protobuf;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Protos;
using Raft.Core.Log;

namespace NexaLoak.Benchmarks.Fleet;

/// <summary>How many commands a second a node's copy of the fleet's state carries out, in one thread and without the log. <c>state</c></summary>
internal static class StateFigures
{
    private const int Servers = 10;
    private const int Users = 1_000;
    private const int Commands = 200_000;
    private const int Rounds = 5;
    private const long Now = 1_900_000_000_000;

    public static int Run()
    {
        Measure("servers tell how they fare", number => new Command
        {
            Proposer = (ulong)(number % Servers) + 1,
            ReportVitals = new ReportVitals { Processor = (uint)number % 1_000, Memory = 500, Responses = { new ResponseTime { Node = "n1", Milliseconds = 20 } } },
        });
        Measure("users are sent to servers", number => new Command { AssignServer = new AssignServer { User = (ulong)(number % Users), Draw = (ulong)number } });
        BulkChanges.Measure();
        return 0;
    }

    private static void Measure(string what, Func<int, Command> make)
    {
        byte[][] commands = [.. Enumerable.Range(0, Commands).Select(number => Bytes(make(number)))];
        RequireAccepted(commands);
        double[] rates =
        [
            .. Enumerable.Range(0, Rounds).Select(_ =>
            {
                FleetState state = Found();
                long begun = Stopwatch.GetTimestamp();
                foreach (byte[] command in commands)
                {
                    Apply(state, command);
                }

                return Commands / Stopwatch.GetElapsedTime(begun).TotalSeconds;
            }).Order(),
        ];
        Console.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{what}: {rates[Rounds / 2]:n0} commands a second ({rates[0]:n0} to {rates[^1]:n0})"));
    }

    // A refusal is much cheaper than a change. The state is deterministic, so this pass has the replies of the timed ones.
    private static void RequireAccepted(byte[][] commands)
    {
        FleetState state = Found();
        foreach (byte[] command in commands)
        {
            if (CommandReply.Parser.ParseFrom(Apply(state, command).Span) is { Accepted: false } reply)
            {
                throw new InvalidOperationException($"The fleet refuses a measured command: {reply.Reason}");
            }
        }
    }

    private static FleetState Found()
    {
        var state = new FleetState();
        Apply(state, Bytes(new Command { AgreeOnKinds = new AgreeOnKinds { Kinds = { CommandKinds.Known } } }));
        for (int server = 1; server <= Servers; server++)
        {
            string name = string.Create(CultureInfo.InvariantCulture, $"n{server}");
            Apply(state, Bytes(new Command
            {
                Proposer = (ulong)server,
                RegisterNode = new RegisterNode { Name = name, Address = string.Create(CultureInfo.InvariantCulture, $"127.0.1.{server}"), ServicePort = 443, ApiAddress = "127.0.0.1:7480" },
            }));
            Apply(state, Bytes(new Command { JudgeNode = new JudgeNode { Name = name, Health = NodeHealth.Healthy, Control = ControlState.Reachable } }));
        }

        return state;
    }

    private static byte[] Bytes(Command command)
    {
        (command.Term, command.TimeUnixMs) = (1, Now);
        return command.ToByteArray();
    }

    private static ReadOnlyMemory<byte> Apply(FleetState state, byte[] command) =>
        state.Apply(new Entry(1, state.View.AppliedIndex + 1, EntryType.Command, command));
}
