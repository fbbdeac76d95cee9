using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet;

/// <summary>What a command made of the state, and the answer to it.</summary>
internal readonly record struct Transition(FleetData Fleet, CommandReply Reply)
{
    /// <summary>The command was carried out.</summary>
    public static Transition Accepted(FleetData fleet) => new(fleet, new CommandReply { Accepted = true });

    /// <summary>The command was refused; the state stays as it was.</summary>
    public static Transition Refused(FleetData fleet, string reason) => new(fleet, new CommandReply { Reason = reason });

    /// <summary>Refuses a command that is wrong in any state.</summary>
    public static Transition Invalid(FleetData fleet, string reason) => Refused(fleet, reason, RefusalKind.Invalid);

    /// <summary>Refuses a command that names something which does not exist.</summary>
    public static Transition NotFound(FleetData fleet, string reason) => Refused(fleet, reason, RefusalKind.NotFound);

    /// <summary>Refuses a command that would create something twice.</summary>
    public static Transition AlreadyExists(FleetData fleet, string reason) => Refused(fleet, reason, RefusalKind.AlreadyExists);

    private static Transition Refused(FleetData fleet, string reason, RefusalKind kind) =>
        new(fleet, new CommandReply { Reason = reason, Refusal = kind });
}
