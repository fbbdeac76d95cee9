using NexaLoak.Orchestrator.Fleet.Bans;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

/// <summary>Finds what a censor does while the servers still answer. None of it causes a ban.</summary>
internal static class InterferenceFindings
{
    /// <summary>The findings for poisoned names, throttled servers and blocked control targets.</summary>
    public static IEnumerable<Verdict> Of(FleetData fleet, long nowUnixMs)
    {
        Observer[] current = [.. fleet.Bans.Observers.Values.Where(one => one.IsFresh(nowUnixMs) && one.BlindSinceUnixMs == 0)];
        return [.. Poisoned(current), .. Throttled(fleet, current), .. BlockedControls(current)];
    }

    private static IEnumerable<Verdict> Poisoned(Observer[] observers) =>
        from observer in observers
        where observer.Warnings is { PoisonedName.Length: > 0 }
        group observer by observer.Warnings!.PoisonedName into name
        select new Verdict(
            VerdictLevel.NeedsYou,
            Message.Of("name_poisoned", $"The name {name.Key:name} appears poisoned in {PlacesOf(name):networks}"),
            0,
            Message.Of("poisoned_effect", $"DNS there does not lead to your servers, so subscriptions update only through the tunnel."),
            Remedy.For(BlockCause.Name).Advice
        );

    private static IEnumerable<Verdict> Throttled(FleetData fleet, Observer[] observers) =>
        from observer in observers
        let servers = observer.Warnings?.ThrottledServers.Where(name => fleet.FindServer(name) is { Serves: true }).ToArray()
        where servers is { Length: > 0 }
        select new Verdict(
            VerdictLevel.NeedsYou,
            Message.Of("servers_throttled", $"Downloads from {Message.List(servers):servers} appear throttled in {observer.Place:network}"),
            0,
            Message.Of("dns_unchanged", $"DNS stays unchanged."),
            Message.Of(
                "throttled_advice",
                $"If other foreign sites are fast on the probe's computer, run {Advised.ConfirmBan():confirm} to treat this as a ban."
            )
        );

    private static IEnumerable<Verdict> BlockedControls(Observer[] observers) =>
        Array.FindAll(observers, observer => observer.AreControlsBlocked) is { Length: > 0 } blocked
            ?
            [
                Verdict.Notice(
                    Message.Of("controls_blocked", $"No control target answers in {PlacesOf(blocked):networks}"),
                    0,
                    Message.Of("controls_effect", $"If all servers fail there, the fleet cannot rule out a shutdown, and waits for you."),
                    Message.Of(
                        "controls_advice",
                        $"Set other 'controls' with {Advised.SetObservers():set}. A probe then needs a new token."
                    )
                ),
            ]
            : [];

    private static Message PlacesOf(IEnumerable<Observer> observers) => Message.List([.. observers.Select(one => one.Place).Distinct()]);
}
