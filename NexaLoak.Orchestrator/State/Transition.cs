using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet;

/// <summary>What a command made of the state, and the answer to it.</summary>
internal readonly record struct Transition(FleetData Fleet, CommandReply Reply)
{
    /// <summary>The command was carried out.</summary>
    public static Transition Accepted(FleetData fleet) => new(fleet, new CommandReply { Accepted = true });

    /// <summary>The command was refused; the state stays as it was.</summary>
    public static Transition Refused(FleetData fleet, Message reason) => Refused(fleet, reason, RefusalKind.Conflict);

    /// <summary>Refuses a command that is wrong in any state.</summary>
    public static Transition Invalid(FleetData fleet, Message reason) => Refused(fleet, reason, RefusalKind.Invalid);

    /// <summary>Refuses a command that names something which does not exist.</summary>
    public static Transition NotFound(FleetData fleet, Message reason) => Refused(fleet, reason, RefusalKind.NotFound);

    /// <summary>Refuses a command that would create something twice.</summary>
    public static Transition AlreadyExists(FleetData fleet, Message reason) => Refused(fleet, reason, RefusalKind.AlreadyExists);

    private static Transition Refused(FleetData fleet, Message reason, RefusalKind kind) =>
        new(fleet, new CommandReply
        {
            Reason = reason.Text,
            Refusal = kind,
            Code = reason.Code ?? "",
            Arguments = { reason.Args?.Select(one => new ReasonArgument { Name = one.Key, Text = one.Value.Text }) ?? [] },
        });
}
