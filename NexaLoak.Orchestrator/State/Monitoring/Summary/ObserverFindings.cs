using NexaLoak.Orchestrator.Fleet.Bans;

namespace NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

/// <summary>Finds ban observers that keep failing, and probes that have fallen silent.</summary>
internal static class ObserverFindings
{
    // Shared services have only a few rounds an hour, and one failed round needs no action.
    private const long AlertAfterMs = 20 * TimeSpan.MillisecondsPerMinute;

    // Older probes do not report their interval, and this was its default.
    private const uint UsualProbeSeconds = 900;
    private const long MissedRounds = 3;

    /// <summary>One finding for each observer.</summary>
    public static IEnumerable<Verdict> Of(FleetData fleet, long nowUnixMs) => Failing(fleet, nowUnixMs).Concat(Silent(fleet, nowUnixMs));

    private static IEnumerable<Verdict> Silent(FleetData fleet, long nowUnixMs) =>
        from name in fleet.Bans.Probes.Keys
        let probe = fleet.Bans.Observers.GetValueOrDefault(ProbeCommands.ObserverOf(name))
        where probe is not null
        let seconds = probe.EverySeconds > 0 ? probe.EverySeconds : UsualProbeSeconds
        where nowUnixMs - probe.SeenUnixMs > MissedRounds * seconds * TimeSpan.MillisecondsPerSecond
        select new Verdict(
            VerdictLevel.NeedsYou,
            Message.Of("probe_silent", $"The probe {name:name} is silent"),
            probe.SeenUnixMs,
            Message.Of("bans_stay", $"The bans that it reported stay in force."),
            Message.Of(
                "check_probe",
                $"It may have stopped, or {probe.Place:network} is shut down or blocks all servers. Read its output. If only the servers "
                    + $"fail there, run {Advised.ConfirmBan():confirm} for each. {Advised.RemoveProbe(name):remove} removes the probe."
            )
        );

    // The error is the remedy, which alerts quote.
    private static IEnumerable<Verdict> Failing(FleetData fleet, long nowUnixMs) =>
        from source in fleet.Bans.Sources
        where source.Value.Error.Length > 0 && nowUnixMs - source.Value.FailingSinceUnixMs >= AlertAfterMs
        select new Verdict(
            VerdictLevel.NeedsYou,
            Message.Of("observer_failing", $"The ban observer {source.Key:name} is failing"),
            source.Value.FailingSinceUnixMs,
            Message.Of("detection_continues", $"Ban detection continues with the other observers and the users' connections."),
            Message.Of("see_observers", $"{Words.Sentence(source.Value.Error):error} {Advised.ListObservers():list} shows all observers.")
        );
}
