using NexaLoak.Orchestrator.Fleet.Access;
using NexaLoak.Orchestrator.Fleet.Backups;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Fleet.Secrets.Exposure;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Fleet.Webhooks;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet;

/// <summary>Applies commands to the state: pure functions of both, and of the term in which the command was committed.</summary>
internal static class FleetCommands
{
    /// <summary>Applies one command; a command that can't be carried out is refused and changes nothing.</summary>
    public static Transition Apply(FleetData fleet, Command command, ulong committedTerm)
    {
        if (!FleetRules.IsTime(command.TimeUnixMs))
        {
            return Transition.Refused(fleet, "The command's time is out of range.");
        }

        if (!CommandKinds.IsAgreed(fleet, command.KindCase))
        {
            return Transition.Refused(fleet, "This command is not active in the fleet yet: run the same version on all nodes.");
        }

        if (CommandTable.Find(command.KindCase)?.Sender is CommandSender.Leader && command.Term != committedTerm)
        {
            return Transition.Refused(fleet, $"The command was proposed in term {command.Term} and committed in term {committedTerm}.");
        }

        return RequestCommands.ApplyOnce(fleet, command, () =>
        {
            Transition done = BackupCommands.Observe(RuleTags.Observe(fleet, CarryOut(fleet, command, committedTerm)), command);
            return WebhookCommands.Observe(fleet, Leaks.Observe(fleet, done, command), command);
        });
    }

    private static Transition CarryOut(FleetData fleet, Command command, ulong committedTerm)
    {
        if (Revisions.IsStale(fleet, command))
        {
            return Transition.Refused(fleet, "Another change to the same item came first, so this one was not applied. Try again.");
        }

        var origin = new CommandOrigin(command.Proposer, committedTerm, command.TimeUnixMs) { Author = command.Author };
        return CommandTable.Find(command.KindCase)?.Apply(fleet, command, origin)
            ?? Transition.Refused(fleet, "This version does not support the command type.");
    }
}
