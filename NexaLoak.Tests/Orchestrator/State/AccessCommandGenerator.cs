using FsCheck;
using FsCheck.Fluent;
using Google.Protobuf;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Tests.Orchestrator.State;

/// <summary>Commands about who may use the API, and how servers fare, over the small world of <see cref="CommandGenerator"/>.</summary>
internal static class AccessCommandGenerator
{
    private const int HashBytes = 32;

    /// <summary>Tokens that are made and end, and servers that somebody by name drains, at times twice by the same request.</summary>
    public static Gen<Command> Access() =>
        from name in Gen.Elements("t1", "t2", "T 3")
        from kind in Gen.Choose(-1, 8)
        from number in Gen.Choose(0, 3)
        from isOver in Gen.Elements(true, false)
        select kind switch
        {
            -1 => new Command { SetDashboard = new SetDashboard { Mode = (DashboardMode)number } },
            0 => new Command { Author = name, Action = $"delete tokens/{name}", RemoveToken = new RemoveToken { Name = name } },
            1 => new Command
            {
                Author = name,
                Action = "tokens",
                SaveToken = new SaveToken
                {
                    Token = new TokenRecord
                    {
                        Name = name, Hash = ByteString.CopyFrom(new byte[HashBytes - (number / 3)]), Scopes = (uint)number,
                        RequestsPerSecond = 1, ExpiresUnixMs = number, IsRemote = isOver,
                    },
                },
            },
            2 => new Command
            {
                ReportVitals = new ReportVitals
                {
                    Processor = (uint)number * 400,
                    Responses = { new ResponseTime { Node = $"n{number}", Milliseconds = 3 } },
                    Degraded = { new DegradedController { Name = $"Controller{number}", SinceUnixMs = number - 1 } },
                },
            },
            3 => new Command { NoteAlerts = new NoteAlerts { Open = { new AlertRecord { Key = name, Text = name, SinceUnixMs = number } } } },
            4 => new Command { MuteAlerts = new MuteAlerts { Server = number == 0 ? "" : $"n{number}", UntilUnixMs = isOver ? 0 : 1_900_000_000_001L } },
            5 when number % 2 == 1 => new Command { DismissAdvice = new DismissAdvice { Id = name, IsDismissed = !isOver } },
            5 => new Command { NoteChat = new NoteChat { Chat = name, Place = isOver ? "" : "7" } },
            6 when name == "t2" => new Command
            {
                RecordBackupCopy = new RecordBackupCopy { Revision = isOver ? 0 : 1, Destination = (BackupDestination)number },
            },
            6 => new Command { ConfirmNodes = new ConfirmNodes { Names = { isOver ? [] : [name] } } },
            _ => new Command
            {
                Author = name, Action = new string('x', number * 300), RequestId = ByteString.CopyFrom((byte)number), DrainNode = new DrainNode { Name = $"n{number}", IsOver = isOver },
            },
        };
}
