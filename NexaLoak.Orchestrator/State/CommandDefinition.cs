using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet;

/// <summary>A row of the <see cref="CommandTable"/>.</summary>
internal sealed class CommandDefinition
{
    private CommandDefinition(Command.KindOneofCase kind, CommandSender sender, CommandHandler apply, ExitReport? report) =>
        (Kind, Sender, Apply, Report) = (kind, sender, apply, report);

    /// <summary>The kind of command.</summary>
    public Command.KindOneofCase Kind { get; }

    /// <summary>Who may send it. This decides how log entries replay, so it never changes for a released kind.</summary>
    public CommandSender Sender { get; }

    /// <summary>The handler: a pure function of the state, the command and its origin.</summary>
    public CommandHandler Apply { get; }

    /// <summary>How a voter forwards it for an exit node; <c>null</c> unless exit nodes may send it.</summary>
    public ExitReport? Report { get; }

    /// <summary>Defines a command that only the leader may send.</summary>
    public static CommandDefinition FromLeader(Command.KindOneofCase kind, CommandHandler apply) =>
        new(kind, CommandSender.Leader, apply, null);

    /// <summary>Defines a command that any voter may send.</summary>
    public static CommandDefinition FromVoter(Command.KindOneofCase kind, CommandHandler apply) =>
        new(kind, CommandSender.Voter, apply, null);

    /// <summary>Defines a report that exit nodes may send too. The handler sees the exit node as the proposer.</summary>
    public static CommandDefinition FromAnyServer(Command.KindOneofCase kind, CommandHandler apply, ExitReport report) =>
        new(kind, CommandSender.AnyServer, apply, report);
}
