using FsCheck;
using FsCheck.Fluent;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Tests.Orchestrator.State;

/// <summary>Generates every report that exit nodes may send from its descriptor, so the state's properties cover a new one.</summary>
internal static class ExitReportGenerator
{
    /// <summary>A report whose top-level numbers and strings have small values.</summary>
    public static Gen<Command> Reports() =>
        from field in Gen.Elements(Command.Descriptor.Oneofs.Single().Fields.Where(IsExitReport).ToArray())
        from value in Gen.Choose(0, 3)
        select Create(field, value);

    private static bool IsExitReport(FieldDescriptor field) =>
        CommandTable.Find((Command.KindOneofCase)field.FieldNumber)?.Sender is CommandSender.AnyServer;

    private static Command Create(FieldDescriptor kind, int value)
    {
        IMessage report = kind.MessageType.Parser.ParseFrom(ByteString.Empty);
        foreach (FieldDescriptor field in kind.MessageType.Fields.InFieldNumberOrder().Where(one => !one.IsRepeated))
        {
            object? sample = field.FieldType switch
            {
                FieldType.String => $"n{value}",
                FieldType.Bool => value % 2 == 1,
                FieldType.Int32 => value,
                FieldType.UInt32 => (uint)value,
                FieldType.Int64 => (long)value,
                FieldType.UInt64 => (ulong)value,
                _ => null,
            };
            if (sample is not null)
            {
                field.Accessor.SetValue(report, sample);
            }
        }

        var command = new Command();
        kind.Accessor.SetValue(command, report);
        return command;
    }
}
