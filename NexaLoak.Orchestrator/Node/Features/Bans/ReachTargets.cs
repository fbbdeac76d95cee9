using System.Net;
using NexaLoak.Orchestrator.Features.Bans.Page;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Bans;
using NexaLoak.Orchestrator.Fleet.Containment;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Providers.Reach;

namespace NexaLoak.Orchestrator.Features.Bans;

/// <summary>Chooses what an observer tests, and reads the comparisons in its results: pure functions.</summary>
internal static class ReachTargets
{
    // Shared services count each test.
    private const int MaxCompared = 2;
    private const int SshPort = 22;

    // No server's name has a space.
    private const string Control = "control ";
    private const string OtherPort = " on port 22";
    private const string OtherName = " under another name";
    private const string WithoutTls = " without TLS";
    private const string Again = " again";

    /// <summary>The servers whose addresses a source learns.</summary>
    public static IEnumerable<FleetNode> Servers(FleetData fleet, IReachSource source) =>
        fleet.Nodes.Values.Where(node => Diagnosis.IsTested(fleet, node) && !Disclosure.IsHiddenFrom(fleet, node, source.Kind));

    /// <summary>
    /// What a source tests besides the servers: another port and name on a few failing ones, and the control targets. A shared service
    /// runs each of these only if the earlier results leave its question open.
    /// </summary>
    public static IEnumerable<ReachTarget> Comparisons(
        FleetData fleet,
        IReachSource source,
        IEnumerable<ReachTarget> servers,
        IEnumerable<IPEndPoint> controls,
        string otherName = PageAddress.OtherName,
        bool isPartial = false
    )
    {
        Observer[] observers = [.. fleet.Bans.ObserversOf(source.Name)];
        (ReachTarget Target, FleetNode Node)[] failing =
        [
            .. from server in servers
            let node = fleet.Nodes[server.Node]
            where observers.Any(observer => observer.BlindSinceUnixMs > 0 || observer.Of(node) is { BadRounds: > 0 })
            select (server, node),
        ];

        // Port 22 is open on provisioned servers, but may be closed on others, which therefore take turns.
        long turn = observers.Select(observer => (long)observer.Round).DefaultIfEmpty().Max() * MaxCompared;
        IEnumerable<(ReachTarget Target, bool IsKept)> ordered =
            from one in failing.Index()
            let node = one.Item.Node
            let isBanned = fleet.Bans.Of(node) is not null
            let hasOpenPort = observers.Any(observer => observer.Of(node)?.Class == ReachClass.Port)
            let isDomestic = Diagnosis.IsDomestic(node, observers[0].Country)
            orderby isBanned, !hasOpenPort, isDomestic, fleet.Machines.Of(node.Name) is null, (one.Index + turn) % failing.Length
            select (one.Item.Target, isBanned || hasOpenPort);

        // A blocked name hides the bans of all servers, and a blocked port the end of a ban.
        bool isNameBlocked = observers.Any(observer => Finds(observer, ReachClass.Name));
        bool isPortBlocked = observers.Any(observer => Finds(observer, ReachClass.Port));
        List<ReachTarget> otherPorts = [];
        foreach ((int index, (ReachTarget server, bool isKept)) in ordered.Index())
        {
            bool isCompared = index < MaxCompared || (isPortBlocked && isKept);
            bool usesTls = source.LoadsPage && server.Page.Length > 0;
            if (usesTls && (isCompared || isNameBlocked))
            {
                yield return server with
                {
                    Node = server.Node + OtherName,
                    Domain = otherName,
                    AcceptsAnyPage = true,
                    IsNeeded = MayBeName,
                };
            }

            if (usesTls && isCompared)
            {
                otherPorts.Add(
                    server with
                    {
                        Node = server.Node + WithoutTls,
                        Page = "",
                        IsNeeded = seen => MayBeName(seen) && MayBePort(seen),
                    }
                );
            }

            if (isCompared)
            {
                otherPorts.Add(new ReachTarget(server.Node + OtherPort, server.Address, SshPort) { IsNeeded = MayBePort });
            }

            bool MayBeName(IEnumerable<ReachSight> seen) =>
                seen.Any(sight => sight is { Reach: ReachClass.Dark, Evidence: not ReachTarget.NoConnection } && sight.Node == server.Node);

            bool MayBePort(IEnumerable<ReachSight> seen) =>
                seen.Any(sight => sight.Reach == ReachClass.Dark && sight.Node == server.Node)
                && !seen.Any(sight => sight.Reach == ReachClass.Ok && sight.Address == server.Address)
                && !ReachedControls(seen).Any(control => control.Port == server.Port);
        }

        // After the servers, so that a shutdown that begins during the round is noticed.
        foreach (IPEndPoint control in controls.OrderBy(control => !servers.Any(server => server.Port == control.Port)))
        {
            yield return new ReachTarget($"{Control}{control}", control.Address.ToString(), control.Port)
            {
                IsNeeded = seen =>
                    !ReachedControls(seen).Any()
                    && seen.Any(sight => sight.Reach != ReachClass.Unknown && !(isPartial && sight.Reach == ReachClass.Ok)),
            };
        }

        foreach (ReachTarget target in otherPorts.Concat(source is ISharedSource ? Repeats(fleet, observers, failing) : []))
        {
            yield return target;
        }
    }

    /// <summary>The control targets that have answered.</summary>
    public static IEnumerable<IPEndPoint> ReachedControls(IEnumerable<ReachSight> sights) =>
        from sight in sights
        where sight.Reach == ReachClass.Ok && sight.Node.StartsWith(Control, StringComparison.Ordinal)
        select IPEndPoint.Parse(sight.Node.AsSpan(Control.Length));

    /// <summary>The best result for a control target.</summary>
    public static ReachClass ControlOf(ReachRound round) =>
        round
            .Sights.Where(sight => sight.Node.StartsWith(Control, StringComparison.Ordinal) && sight.Reach != ReachClass.Unknown)
            .Select(sight => sight.Reach)
            .OrderBy(reach => reach != ReachClass.Ok)
            .FirstOrDefault();

    /// <summary>Warns of control targets that fail while all servers answer: they cannot tell a block from a shutdown.</summary>
    public static ReachResult WithControlWarning(ReachResult result) =>
        result.Rounds.FirstOrDefault(round =>
            ControlOf(round) == ReachClass.Dark && SightsOf(round, null).All(sight => sight.Reach == ReachClass.Ok)
        )
            is { } open
            ? result with
            {
                Warning = $"{result.Warning} {open.Network} reaches no control target. Set other 'controls'.".TrimStart(),
            }
            : result;

    /// <summary>The results for the servers, refined by their comparisons.</summary>
    public static IEnumerable<ReachSight> SightsOf(ReachRound round, Observer? known)
    {
        ILookup<string, ReachClass> results = round.Sights.ToLookup(sight => sight.Node, sight => sight.Reach);
        bool isFiltered = known is not null && (Finds(known, ReachClass.Name) || Finds(known, ReachClass.Port));
        return round.Sights.Where(sight => !sight.Node.Contains(' ', StringComparison.Ordinal)).Select(Refine);

        ReachSight Refine(ReachSight sight)
        {
            ReachClass[] name = [.. results[sight.Node + OtherName]];
            ReachClass[] port = results[sight.Node + WithoutTls].Contains(ReachClass.Ok) ? [] : [.. results[sight.Node + OtherPort]];
            return results[sight.Node + Again].Contains(ReachClass.Ok) ? With(ReachClass.Ok, "")
                : sight.Reach != ReachClass.Dark ? sight
                : name.Any(reach => reach is ReachClass.Ok or ReachClass.Frozen) ? With(ReachClass.Name, "another name works")
                : port.Contains(ReachClass.Ok) ? With(ReachClass.Port, "the VPN port is blocked, port 22 is open")
                // Without the comparison, the round would turn a blocked name or port into a blocked address.
                : isFiltered && name.Concat(port).Contains(ReachClass.Unknown) ? With(ReachClass.Unknown, "")
                : sight;

            ReachSight With(ReachClass reach, string evidence) => new(sight) { Reach = reach, Evidence = evidence };
        }
    }

    // A shared service tests one target after another. If a block ends meanwhile, the first servers would look blocked on their own.
    private static IEnumerable<ReachTarget> Repeats(FleetData fleet, Observer[] observers, (ReachTarget Target, FleetNode Node)[] failing)
    {
        return from one in failing
            where !fleet.Bans.IsStanding(one.Node)
            select one.Target with
            {
                Node = one.Node.Name + Again,
                IsNeeded = seen =>
                    seen.SkipWhile(sight => sight.Node != one.Node.Name || sight.Reach is ReachClass.Ok or ReachClass.Unknown)
                        .Any(sight => sight.Reach == ReachClass.Ok && observers.Any(observer => HadFailed(observer, sight.Node))),
            };

        static bool HadFailed(Observer observer, string target) =>
            target.StartsWith(Control, StringComparison.Ordinal)
                ? Finds(observer, ReachClass.Port)
                : observer.Servers.GetValueOrDefault(target) is { BadRounds: > 0 };
    }

    private static bool Finds(Observer observer, ReachClass filter) => observer.Servers.Values.Any(reach => reach.Class == filter);
}
