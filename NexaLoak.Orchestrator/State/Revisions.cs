using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Fleet.Mesh.Guests;
using NexaLoak.Orchestrator.Fleet.Vpn.Rollouts;
using NexaLoak.Orchestrator.Protos;
using static System.FormattableString;

namespace NexaLoak.Orchestrator.Fleet;

/// <summary>
/// Compare-and-set for commands that were computed from the state and cannot be a patch. A revision identifies the version of the part
/// that a command overwrites. Revisions are stored in the log, so the format of an existing one must never change.
/// </summary>
internal static class Revisions
{
    private const string Absent = "absent";

    /// <summary>Makes the command fail if the part that it overwrites has changed since <paramref name="basis"/>.</summary>
    public static Command BasedOn(this Command command, FleetData basis)
    {
        command.ExpectedRevision = Of(basis, command)
            ?? throw new ArgumentException($"{command.KindCase} has no revision.", nameof(command));
        return command;
    }

    /// <summary>Whether the command would overwrite a change that its proposer had not seen.</summary>
    public static bool IsStale(FleetData fleet, Command command) => command.ExpectedRevision.Length > 0
        && CommandKinds.IsAgreed(fleet, Command.KindOneofCase.PatchUser)
        && command.ExpectedRevision != Of(fleet, command);

    /// <summary>The revision of a mesh guest. IDs are reused, so its key identifies it.</summary>
    public static string Of(Guest? guest) => guest?.Key.ToBase64() ?? Absent;

    private static string? Of(FleetData fleet, Command command) => command.KindCase switch
    {
        // Not the sealed bytes: they change with the state key.
        Command.KindOneofCase.SetSecret =>
            fleet.Secrets.Secrets.GetValueOrDefault(RevisionSecrets.Latest(fleet, command.SetSecret.Name)) is { } secret
            ? Invariant($"{secret.SetUnixMs} {secret.Author}")
            : Absent,
        Command.KindOneofCase.JudgeBan or Command.KindOneofCase.DiagnoseBan =>
            fleet.Nodes.GetValueOrDefault((command.JudgeBan ?? command.DiagnoseBan).Name) is { } node && fleet.Bans.Of(node) is { } ban
            ? Invariant($"{ban.SinceUnixMs} {(int)ban.State} {ban.IsConfirmed}")
            : Absent,
        Command.KindOneofCase.PinEngine => Invariant($"{fleet.Engine.SinceUnixMs} {fleet.Engine.Name} {fleet.Engine.Tried}"),
        Command.KindOneofCase.SetWays => Invariant($"{fleet.Mesh.Ways.Version} {fleet.Mesh.Settings.IsStatic}"),
        Command.KindOneofCase.StepRollout => fleet.Rollout?.Hash ?? Absent,
        Command.KindOneofCase.RemoveGuest => Of(fleet.Guests.GetValueOrDefault(command.RemoveGuest.Id)),
        Command.KindOneofCase.MoveGuest => Of(fleet.Guests.GetValueOrDefault(command.MoveGuest.Id)),
        _ => null,
    };
}
