using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Relays;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

/// <summary>Finds what is the matter with the ways through other servers.</summary>
internal static class RelayFindings
{
    // Longer than a relay takes to be opened and tried.
    private const long PatienceMs = 30_000;

    /// <summary>One finding for servers that nobody leads to, one for each entry that fails, and one for ways of which nobody knows whether they work.</summary>
    public static IEnumerable<Verdict> Of(FleetData fleet, long nowUnixMs)
    {
        FleetNode[] alone = [.. fleet.Nodes.Values.Where(node => fleet.Server(node) is { HasPublicAddress: false, IsLeaving: false }
            && !fleet.Relays.To(node.Name).Any() && !EntryChoice.For(fleet, node).Any())];
        if (alone.Length > 0)
        {
            Message names = Message.List([.. alone.Select(node => node.Name)]);
            yield return new Verdict(
                VerdictLevel.NeedsYou,
                Message.Of("unreachable_behind_nat",
                    $"Users can't reach {names:servers}, which {(alone.Length == 1 ? "is" : "are")} behind NAT"), 0, "",
                Message.Of("enable_relay", $"Enable a relay on another server: {Advised.EnableRelay():enable}."));
        }

        foreach (IGrouping<string, Relay> shut in fleet.Relays.Relays.Values.Where(relay => IsToBlame(fleet, relay)).GroupBy(relay => relay.Entry))
        {
            yield return new Verdict(
                VerdictLevel.NeedsYou,
                Message.Of("relay_fails",
                    $"{shut.Key:server} cannot relay users to {Message.List([.. shut.Select(relay => relay.Exit).Distinct()]):servers}"),
                shut.Min(relay => relay.SinceUnixMs),
                Message.Of("other_relays", $"Other relays take over, if there are any."),
                Words.Sentence(shut.First().Trouble));
        }

        foreach (IGrouping<string, Relay> untried in fleet.Relays.Relays.Values
            .Where(relay => relay.State == RelayState.Made && nowUnixMs - relay.SinceUnixMs >= PatienceMs && AreAlive(fleet, relay)).GroupBy(relay => RelayWatch.WatcherOf(fleet, relay)))
        {
            yield return new Verdict(
                VerdictLevel.NeedsYou,
                Message.Of("relay_untested",
                    $"No server has tested the relay path to "
                        + $"{Message.List([.. untried.Select(relay => $"{relay.Exit} through {relay.Entry}")]):paths}"),
                untried.Min(relay => relay.SinceUnixMs),
                Message.Of("path_awaits_test", $"The path is added to subscriptions once a server has connected through it."),
                Message.Of("check_watcher", $"Check that nexaloak is running on {untried.Key:server}."));
        }
    }

    /// <summary>Through whom users reach a server, as part of a sentence; empty for nobody.</summary>
    public static string Through(FleetData fleet, FleetNode node) => Words.List([.. fleet.Relays.OpenTo(node).Select(relay => relay.Entry)]);

    // A relay to a dead server is shut as well, and no firewall of the entry's would help.
    private static bool IsToBlame(FleetData fleet, Relay relay) => relay.State == RelayState.Shut && AreAlive(fleet, relay);

    private static bool AreAlive(FleetData fleet, Relay relay) =>
        fleet.Server(fleet.Nodes[relay.Entry]).CanRelay
        && fleet.FindServer(relay.Exit) is { IsLost: false };
}
