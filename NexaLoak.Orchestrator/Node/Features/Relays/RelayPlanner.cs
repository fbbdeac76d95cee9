using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Relays;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Relays;

/// <summary>Decides which relays are made and which end: a pure function.</summary>
internal static class RelayPlanner
{
    /// <summary>How many ways a server has through others, so that one is left when the other fails.</summary>
    public const int Ways = 2;

    /// <summary>How long a relay waits for an end that is silent.</summary>
    public const long LeaseMs = 60_000;

    // Those that nobody gets through are kept in mind, so that they are not made again and again.
    private const int Most = 4;

    // The exit may just be starting, and then no entry is to blame.
    private const long PatienceMs = 15_000;

    // A censor who only rests is back by then, and users still have the way around him.
    private const long AfterBanMs = 6 * 3_600_000L;

    /// <summary>What is to be done next. The secrets of new relays are still missing.</summary>
    public static IReadOnlyList<Command> Plan(FleetData fleet, long nowUnixMs)
    {
        Relay[] over = [.. fleet.Relays.Relays.Values.Where(relay => IsOver(fleet, relay, nowUnixMs))];
        return over.Length > 0
            ? [.. over.Select(Close)]
            : [.. fleet.Nodes.Values.Where(node => EntryChoice.IsNeededFor(fleet, node) && !IsLongSilent(fleet.Server(node), nowUnixMs))
                .SelectMany(exit => Next(fleet, exit, nowUnixMs))];
    }

    private static bool IsOver(FleetData fleet, Relay relay, long nowUnixMs) =>
        !fleet.Nodes.TryGetValue(relay.Entry, out FleetNode? entry) || !fleet.Nodes.TryGetValue(relay.Exit, out FleetNode? exit)
        || entry.Address != relay.EntryAddress || exit.Address != relay.ExitAddress
        || fleet.Server(exit).HasPublicAddress == relay.IsReverse
        || !fleet.Relays.Entries.Contains(entry.Name) || IsLongSilent(fleet.Server(entry), nowUnixMs)
        || IsLongSilent(fleet.Server(exit), nowUnixMs)
        || (!relay.IsReverse && !fleet.Bans.IsStanding(exit) && (relay.State != RelayState.Open || nowUnixMs - BanEnd(fleet, relay) >= AfterBanMs));

    private static bool IsLongSilent(ServerView server, long nowUnixMs) => nowUnixMs - server.DisconnectedSince >= LeaseMs;

    private static long BanEnd(FleetData fleet, Relay relay) =>
        Math.Max(relay.SinceUnixMs, fleet.Incidents.LastOrDefault(incident => incident.Kind == IncidentKind.Unbanned && incident.Node == relay.Exit)?.TimeUnixMs ?? 0);

    // Users keep a way all the time: first what is missing is made, then what is too much ends, and then the ways that lead to other ports than wanted are exchanged, one after the other.
    private static IEnumerable<Command> Next(FleetData fleet, FleetNode exit, long nowUnixMs)
    {
        string through = fleet.Relays.Wishes.GetValueOrDefault(exit.Name, RelayWish.None).Through;
        string[] able = [.. EntryChoice.For(fleet, exit).Select(entry => entry.Name)];
        Relay[] known = [.. fleet.Relays.To(exit.Name).OrderBy(IsOutdated).ThenBy(relay => relay.State != RelayState.Open).ThenBy(relay => Array.IndexOf(able, relay.Entry))];
        Relay[] leading = [.. known.Where(relay => able.Contains(relay.Entry))];
        Relay[] open = [.. leading.Where(relay => relay.State == RelayState.Open)];

        // Whom the server asks for leads there in any case, and is kept in mind when nobody gets through.
        Relay[] idle = [.. known.Except(leading), .. leading.Where(relay => relay.State == RelayState.Shut && relay.EntryAddress != through)];
        string[] free = [.. able.Except(known.Select(relay => relay.Entry))];
        int good = leading.Count(relay => relay.State != RelayState.Shut || !IsSettled(relay));
        int missing = Math.Max(Ways - good, free.Length > 0 && fleet.Nodes[free[0]].Address == through ? 1 : 0);
        if (missing > 0 && free.Length > 0)
        {
            return known.Length < Most ? free.Take(Math.Min(missing, Most - known.Length)).Select(entry => Open(entry, exit))
                : idle.MinBy(relay => relay.SinceUnixMs) is { } oldest && nowUnixMs - oldest.SinceUnixMs >= LeaseMs ? [Close(oldest), Open(free[0], exit)]
                : [];
        }

        return open.Length >= Ways && (open.Length > Ways || idle.Length > 0) ? open.Skip(Ways).Concat(idle).Select(Close)
            : known.LastOrDefault(IsOutdated) is { } outdated && known.All(relay => relay == outdated || IsSettled(relay)) ? [Close(outdated)]
            : [];

        bool IsOutdated(Relay relay) => !relay.Ports.Select(port => port.Target).SequenceEqual(RelayCommands.TargetsOf(fleet, exit));
        bool IsSettled(Relay relay) => relay.State == RelayState.Open || nowUnixMs - relay.SinceUnixMs >= PatienceMs;
    }

    private static Command Open(string entry, FleetNode exit) => new() { OpenRelay = new OpenRelay { Entry = entry, Exit = exit.Name, Wish = WishOf(exit) } };

    private static Command Close(Relay relay) => new() { CloseRelay = new CloseRelay { Number = relay.Number } };

    // The same number at each entry, as far as it is free there, and the same after a while.
    private static uint WishOf(FleetNode exit) => PortTable.First + (uint)(exit.RaftId * 10 % (PortTable.Last - PortTable.First));
}
