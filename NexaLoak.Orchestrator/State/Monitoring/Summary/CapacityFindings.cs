using NexaLoak.Orchestrator.Fleet.Membership.Leadership;
using NexaLoak.Orchestrator.Fleet.Provisioning;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

/// <summary>Reports what cloud providers refuse, and the capacity that the fleet lacks.</summary>
internal static class CapacityFindings
{
    // Long enough for one retry after a provider's outage.
    private const long AlertAfterMs = 2 * TimeSpan.MillisecondsPerMinute;

    /// <summary>The findings. An error is part of the remedy, which alerts quote.</summary>
    public static IEnumerable<Verdict> Of(FleetData fleet, long nowUnixMs) =>
        fleet.Machines.Limits is null
            ? []
            :
            [
                .. fleet.Machines.Shortage is { } shortage
                    ? [Lacking(shortage, nowUnixMs).As(KindOf(fleet, shortage, nowUnixMs))]
                    : (Verdict[])[],
                .. fleet.Machines.Pauses(nowUnixMs).Select(pause => Paused(pause.Key, pause.Value, nowUnixMs).As(KindOf(fleet, pause.Key))),
                .. fleet.Machines.Machines.Values.Where(machine => HasFailedToMove(machine, nowUnixMs)).Select(NotMoved),
            ];

    /// <summary>Whether a server got no new address within the last hour. Its note has the reason.</summary>
    public static bool HasFailedToMove(Machine machine, long nowUnixMs) =>
        machine is { Stage: MachineStage.Serving, Note.Length: > 0, Stages: [.., { Stage: MachineStage.Moving }, _] }
        && nowUnixMs - machine.StageUnixMs < TimeSpan.MillisecondsPerHour;

    // It is an effect only of an error that it quotes.
    private static FindingKind KindOf(FleetData fleet, Shortage shortage, long nowUnixMs) =>
        Failures(fleet)
            .Select(check => check.Error)
            .Concat(fleet.Machines.Pauses(nowUnixMs).Select(pause => pause.Value.Reason))
            .Any(error => shortage.Reason.Contains(error, StringComparison.Ordinal))
            ? FindingKind.CloudOrder
            : FindingKind.Independent;

    // A pause that outlasts the provider's failure is a cause itself.
    private static FindingKind KindOf(FleetData fleet, string paused) =>
        Failures(fleet).Any(check => check.Provider == ProviderCheck.Cloud(paused)) ? FindingKind.CloudOrder : FindingKind.Cloud;

    private static IEnumerable<ProviderCheck> Failures(FleetData fleet) =>
        fleet.ProviderAccess.Voters.Values.SelectMany(checks => checks).Where(check => check.IsFailure);

    private static Verdict Lacking(Shortage shortage, long nowUnixMs)
    {
        Message headline = Message.Of("capacity_lacking", $"The fleet lacks capacity");
        return new Wait(headline, shortage.SinceUnixMs, shortage.Description, AlertAfterMs, shortage.Description)
        {
            OverdueProblem = headline,
            OverdueAction = Message.Of("keeps_trying", $"The fleet keeps trying."),
        }.At(nowUnixMs);
    }

    private static Verdict Paused(string place, ClosedCloud pause, long nowUnixMs) =>
        pause.Cause == PauseCause.Refusal && !place.Contains('/', StringComparison.Ordinal)
            ? new Verdict(
                VerdictLevel.NeedsYou,
                Message.Of("provisioning_suspended", $"Provisioning at {place:cloud} is suspended"),
                0,
                Message.Of(
                    "cloud_skipped_until",
                    $"The fleet skips {place:cloud} until {Words.Moment(pause.UntilUnixMs, nowUnixMs):time}."
                ),
                Message.Of(
                    "resume_clouds",
                    $"{Words.Sentence(pause.Reason):error} After you fix that, run {Advised.ResumeClouds():resume}."
                )
            )
            : Verdict.Notice(
                Message.Of("orders_skip", $"Orders skip {place:cloud}"),
                0,
                Message.Of(
                    "cloud_paused",
                    $"{place:cloud} is paused until {Words.Moment(pause.UntilUnixMs, nowUnixMs):time}: "
                        + $"{Words.Sentence(pause.Reason):error}"
                ),
                Message.Of("end_pause", $"To end the pause sooner, run {Advised.ResumeClouds():resume}.")
            );

    private static Verdict NotMoved(Machine machine) =>
        Verdict.Notice(
            Message.Of("no_new_address", $"{machine.Name:server} did not get a new address"),
            machine.StageUnixMs,
            Message.Of("keeps_address", $"{machine.Name:server} keeps its address: {Words.Sentence(machine.Note):error}"),
            Message.Of("replace_instead", $"If no replacement is on its way, run {Advised.ReplaceServer(machine.Name):replace}.")
        );
}
