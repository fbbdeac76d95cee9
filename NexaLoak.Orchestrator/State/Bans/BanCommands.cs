using System.Collections.Immutable;
using NexaLoak.Orchestrator.Fleet.Containment;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Fleet.Provisioning;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Bans;

/// <summary>Commands about servers that a censor keeps from their users.</summary>
internal static class BanCommands
{
    // An observer that says nothing for so long is gone.
    private const long ForgottenMs = 86_400_000;

    // And one that says nothing for so long contradicts nobody.
    private const long QuietMs = 900_000;

    /// <summary>Whether all nodes store causes and the results for control targets.</summary>
    public static bool StoresCauses(FleetData fleet) => CommandKinds.IsAgreed(fleet, Command.KindOneofCase.DiagnoseBan);

    /// <summary>An observer's round.</summary>
    public static Transition Report(FleetData fleet, ReportReach report, CommandOrigin origin)
    {
        if (!IsObserver(report) || report.Sights.Count > FleetLimits.Nodes)
        {
            return Transition.Refused(fleet, "The report names no observer, too many servers, or a text that is too long.");
        }

        ImmutableSortedDictionary<string, Observer> observers = fleet.Bans.Observers;
        observers = observers.RemoveRange(observers.Where(known => IsForgotten(fleet, known.Value, origin)).Select(known => known.Key));
        Observer? known = observers.GetValueOrDefault(report.Observer);
        if (known is not null && report.Round <= known.Round)
        {
            return Transition.Accepted(fleet);
        }

        if (known is null && observers.Count >= FleetLimits.Observers)
        {
            return Transition.Refused(fleet, $"There are {FleetLimits.Observers} observers, which is the limit.");
        }

        // What was seen from another network says nothing about this one.
        Observer before = known is not null && known.Network == report.Network ? known : new Observer();
        bool isAlone = !observers.Any(other =>
            other.Key != report.Observer && other.Value.BlindSinceUnixMs == 0 && origin.TimeUnixMs - other.Value.SeenUnixMs < QuietMs);
        Observer next = before with
        {
            Source = report.Source,
            Network = report.Network,
            Country = report.Country,
            Round = report.Round,
            SeenUnixMs = origin.TimeUnixMs,
            BlindSinceUnixMs = report.ReachesSome ? 0 : before.BlindSinceUnixMs > 0 ? before.BlindSinceUnixMs : origin.TimeUnixMs,
            Servers = report.ReachesSome ? Look(fleet, before.Servers, report, origin, isAlone) : before.Servers,
        };
        if (StoresCauses(fleet))
        {
            next = next with
            {
                IsShutDown = !report.ReachesSome && (before.IsShutDown || report.Control != ReachClass.Unknown),
                HasReachedControl = report.ReachesSome && report.Control != ReachClass.Unknown
                    ? report.Control == ReachClass.Ok
                    : before.HasReachedControl,
                EverySeconds = Math.Min(report.EverySeconds, (uint)TimeSpan.SecondsPerDay),
            };
        }

        if (CommandKinds.IsAgreed(fleet, Command.KindOneofCase.ReportPathUse))
        {
            // A blocked port hides the controls only for as long as it lasts.
            bool areBlocked = report.Control == ReachClass.Dark && !next.Servers.Values.Any(reach => reach.Class == ReachClass.Port);
            next = next with
            {
                AreControlsBlocked = report.ReachesSome ? areBlocked : before.AreControlsBlocked,
                Warnings = report.Warnings is { } warnings ? Bounded(fleet, warnings) : null,
            };
        }

        return Transition.Accepted(fleet with { Bans = fleet.Bans with { Observers = observers.SetItem(report.Observer, next) } });
    }

    /// <summary>An operator's document names other observers than before.</summary>
    public static Transition Name(FleetData fleet, NameObservers observers) => Transition.Accepted(fleet with
    {
        Bans = fleet.Bans with
        {
            Observers = fleet.Bans.Observers.RemoveRange(
                fleet.Bans.Observers.Where(observer => !observer.Value.IsNamed(observer.Key, observers.Names)).Select(observer => observer.Key)),
        },
    });

    /// <summary>A server tells how its users fare.</summary>
    public static Transition Use(FleetData fleet, ReportConnections report, CommandOrigin origin)
    {
        if (fleet.NodeByRaftId(origin.Proposer) is not { } node)
        {
            return Transition.Refused(fleet, $"No node with Raft id {origin.Proposer} is registered.");
        }

        // A server that somebody else has may claim what it likes, but not more users than there are.
        bool isSound = report.Networks.Count <= FleetLimits.NetworksPerServer && report.Networks.All(network =>
            network.Network.Length is > 0 and <= FleetLimits.ObserverLength && network.Country.Length <= FleetLimits.ObserverLength
            && FleetRules.IsText(network.Network) && FleetRules.IsText(network.Country)
            && Math.Max(Math.Max(network.Clients, network.Stalled), Math.Max(network.Good, network.HalfOpen)) <= FleetLimits.ConnectionsPerNetwork);
        return isSound
            ? Transition.Accepted(fleet with { Bans = fleet.Bans with { Uses = fleet.Bans.Uses.SetItem(node.Name, new ServerUse(origin.TimeUnixMs, ServerUse.ByName(report.Networks))) } })
            : Transition.Refused(fleet, "The report has too many networks, a count that is out of range, or a text that is too long.");
    }

    /// <summary>The leader judges whether a server is banned.</summary>
    public static Transition Judge(FleetData fleet, JudgeBan verdict, CommandOrigin origin)
    {
        if (!fleet.Nodes.TryGetValue(verdict.Name, out FleetNode? node))
        {
            return Transition.Refused(fleet, "The health status is for a node that is not registered.");
        }

        if (!Enum.IsDefined(verdict.State) || !Enum.IsDefined(verdict.Reach) || verdict.Networks.Count > FleetLimits.Observers
            || !verdict.Networks.Append(verdict.Evidence).Append(verdict.HeldBecause).All(FleetRules.IsText))
        {
            return Transition.Refused(fleet, "The ban has an unknown state, too many networks, or a text that is too long.");
        }

        Ban? known = fleet.Bans.Of(node);
        if (verdict.State == BanState.None)
        {
            return Transition.Accepted(known is null ? fleet : Lift(fleet, node, known, origin));
        }

        var ban = new Ban
        {
            Address = node.Address,
            State = verdict.State,
            Class = verdict.Reach,
            Diagnosed = StoresCauses(fleet) && Enum.IsDefined(verdict.Cause) ? verdict.Cause : BlockCause.None,
            Networks = [.. verdict.Networks.Order(StringComparer.Ordinal)],
            Evidence = verdict.Evidence,
            HeldBecause = verdict.HeldBecause,
            SinceUnixMs = known?.State == verdict.State ? known.SinceUnixMs : origin.TimeUnixMs,
            IsConfirmed = known is { IsConfirmed: true },
        };
        return Transition.Accepted(Set(fleet, node, known, ban, origin));
    }

    /// <summary>An operator settles it.</summary>
    public static Transition Settle(FleetData fleet, SettleBan settle, CommandOrigin origin)
    {
        if (!fleet.Nodes.TryGetValue(settle.Name, out FleetNode? node))
        {
            return Transition.NotFound(fleet, ServerNameError.Explain(fleet, settle.Name));
        }

        FleetData told = fleet with
        {
            Paths = fleet.PathsOf(node.Name) is { Loss: not null } paths
                ? fleet.Paths.SetItem(node.Name, paths with { Loss = null, RecentUsers = [] })
                : fleet.Paths,
            Bans = fleet.Bans with
            {
                Observers = fleet.Bans.Observers.SetItems(
                    from observer in fleet.Bans.Observers
                    let reach = observer.Value.Servers.GetValueOrDefault(node.Name)
                    where reach is not null && reach.Address == node.Address
                    select KeyValuePair.Create(observer.Key, observer.Value with
                    {
                        Servers = observer.Value.Servers.SetItem(
                            node.Name, settle.IsBanned ? Undismissed(fleet, reach).Confirm() : reach.Dismiss()),
                    })),
            },
        };
        Ban? known = fleet.Bans.Of(node);
        if (!settle.IsBanned)
        {
            return Transition.Accepted(known is null ? told : Lift(told, node, known, origin));
        }

        Observer[] cut = [.. told.Bans.Observers.Values.Where(observer => observer.Servers.GetValueOrDefault(node.Name) is { IsCut: true } reach && reach.Address == node.Address)];
        var ban = new Ban
        {
            Address = node.Address,
            State = BanState.Standing,
            Class = cut.Length > 0 ? cut[0].Servers[node.Name].Class : ReachClass.Dark,
            Networks = [.. cut.Select(observer => observer.Network).Distinct().Order(StringComparer.Ordinal)],
            Evidence = cut.Length > 0 ? cut[0].Servers[node.Name].Evidence : "",
            SinceUnixMs = known is { State: BanState.Standing } ? known.SinceUnixMs : origin.TimeUnixMs,
            IsConfirmed = true,
        };
        return Transition.Accepted(Set(told, node, known, ban, origin));
    }

    private static ProbeWarnings Bounded(FleetData fleet, ProbeWarnings sent) => new()
    {
        PoisonedName = FleetRules.ToText(sent.PoisonedName),
        ThrottledServers = { fleet.Nodes.Keys.Intersect(sent.ThrottledServers) },
    };

    // An observer that is still dismissed has not reached the server since, so a confirmed ban rests on it and ends with its block.
    private static Reach Undismissed(FleetData fleet, Reach reach) =>
        reach.IsDismissed && StoresCauses(fleet) ? reach with { Class = ReachClass.Dark, BadRounds = 1 } : reach;

    // A silent probe is reported until it is revoked, and silence lifts no ban.
    private static bool IsForgotten(FleetData fleet, Observer observer, CommandOrigin origin) =>
        origin.TimeUnixMs - observer.SeenUnixMs > ForgottenMs
        && !(StoresCauses(fleet) && (observer.Source == Observer.Probe || fleet.Nodes.Values.Any(node => fleet.Bans.IsAccusedBy(observer, node))));

    private static bool IsObserver(ReportReach report) =>
        report.Observer.Length > 0 && report.Network.Length > 0
        && ((string[])[report.Observer, report.Source, report.Network, report.Country]).All(text => text.Length <= FleetLimits.ObserverLength && FleetRules.IsText(text));

    private static ImmutableSortedDictionary<string, Reach> Look(
        FleetData fleet, ImmutableSortedDictionary<string, Reach> servers, ReportReach report, CommandOrigin origin, bool isAlone)
    {
        ImmutableSortedDictionary<string, Reach>.Builder next = servers.ToBuilder();
        foreach (ReachSight sight in report.Sights)
        {
            // An observer cannot tell a late answer from a block. Users' connections are judged by lost packets, so they still count.
            if (sight.Reach != ReachClass.Ok && report.Source != Observer.Connections && Overload.IsReported(fleet, sight.Node))
            {
                continue;
            }

            if (fleet.Nodes.TryGetValue(sight.Node, out FleetNode? node) && node.Address == sight.Address && Enum.IsDefined(sight.Reach))
            {
                // Rounds in which only the name or port was blocked have reached the address, so they do not count toward its ban.
                Reach? before = next.GetValueOrDefault(node.Name);
                bool startsOver = before is { Class: ReachClass.Name or ReachClass.Port } && sight.Reach != before.Class
                    && sight.Reach is not (ReachClass.Ok or ReachClass.Unknown) && fleet.Bans.Of(node) is null && StoresCauses(fleet);
                next[node.Name] = (before is null || startsOver ? new Reach { Address = node.Address } : before)
                    .After(sight, origin.TimeUnixMs, isAlone);
            }
        }

        // A result from before a server became private would never change, and would outvote the observers that still test it.
        next.RemoveRange(fleet.Nodes.Values.Where(node => Disclosure.IsHiddenFrom(fleet, node, report.Source)).Select(node => node.Name));
        return next.ToImmutable();
    }

    private static FleetData Set(FleetData fleet, FleetNode node, Ban? known, Ban ban, CommandOrigin origin)
    {
        FleetData next = fleet with { Bans = fleet.Bans with { Bans = fleet.Bans.Bans.SetItem(node.Name, ban) } };
        return ban.State == BanState.Standing && known?.State != BanState.Standing
            ? MachineCommands.Burn(next, node.Name, node.Address, origin.TimeUnixMs).WithIncident(IncidentKind.Banned, origin.TimeUnixMs, node.Name, node.Address, Evidence(ban))
            : next;
    }

    private static FleetData Lift(FleetData fleet, FleetNode node, Ban known, CommandOrigin origin)
    {
        FleetData next = fleet with { Bans = fleet.Bans with { Bans = fleet.Bans.Bans.Remove(node.Name) } };
        next = StoresCauses(fleet) ? BanRepairs.Forget(next, known) : next;
        return known.State == BanState.Standing ? next.WithIncident(IncidentKind.Unbanned, origin.TimeUnixMs, node.Name, node.Address) : next;
    }

    private static string Evidence(Ban ban) =>
        FleetRules.ToText($"{ban.Describe()}{(ban.IsConfirmed ? ", by an operator's word" : ban.Evidence.Length > 0 ? $": {ban.Evidence}" : "")}");
}
