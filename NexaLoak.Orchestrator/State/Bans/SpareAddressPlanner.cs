using NexaLoak.Orchestrator.Fleet.Containment;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Bans;

/// <summary>Decides when a blocked server moves to a spare address: pure functions.</summary>
internal static class SpareAddressPlanner
{
    /// <summary>After this time, the other remedies and the operator no longer wait for a move.</summary>
    public const long LimitMs = 10 * TimeSpan.MillisecondsPerMinute;

    // A node restarts when it moves, so voters that moved together would interrupt the quorum.
    private const long SpacingMs = 15_000;

    /// <summary>The spare address that can replace a server's blocked one; <c>null</c> if it needs none, or has none.</summary>
    public static SpareAddress? For(FleetData fleet, FleetNode node, long nowUnixMs)
    {
        if (
            fleet.Bans.Of(node) is not { Cause: BlockCause.Address or BlockCause.Range, HeldBecause: not Ban.NotConfirmedNow } ban
            || fleet.Server(node) is not { IsStable: true, HasPublicAddress: true }
            || fleet.Machines.IsTested(node.Name)
            || !AddressBudget.Allows(fleet, node, nowUnixMs)
        )
        {
            return null;
        }

        // Neighbors that are blocked one by one look like a blocked range, so it is worth a try where users have nothing else.
        bool avoidsRange = ban is { Cause: BlockCause.Range, State: BanState.Standing, IsConfirmed: false };
        return fleet
            .Bans.SparesOf(node.Name)
            .Where(spare => spare.State == SpareState.Ready && fleet.NodeByAddress(spare.Address) is null)
            .Where(spare => !(avoidsRange && Diagnosis.ShareSite(spare.Address, node.Address)))
            .MinBy(spare => (Diagnosis.ShareSite(spare.Address, node.Address), Diagnosis.ShareProvider(spare.Address, node.Address)));
    }

    /// <summary>Since when a server's move to the result of <see cref="For"/> has been due.</summary>
    public static long DueSince(FleetData fleet, SpareAddress spare) =>
        Math.Max(spare.SinceUnixMs, fleet.Bans.Bans[spare.Server].SinceUnixMs);

    /// <summary>Whether a spare address is about to repair a ban, so that nothing has to be ordered.</summary>
    public static bool Repairs(FleetData fleet, FleetNode node, long nowUnixMs) =>
        For(fleet, node, nowUnixMs) is { } spare && nowUnixMs - DueSince(fleet, spare) < LimitMs;

    /// <summary>The request for the next move, if one is due.</summary>
    public static Command? Next(FleetData fleet, long nowUnixMs)
    {
        if (fleet.Bans.Spares.Values.Any(spare => nowUnixMs - MovingSince(fleet, spare) is >= 0 and < SpacingMs))
        {
            return null;
        }

        IEnumerable<RequestAddresses> requests =
            from node in fleet.Nodes.Values
            let spare = For(fleet, node, nowUnixMs)
            where spare is not null && !AwaitsOtherAddress(fleet, node)
            select new RequestAddresses
            {
                Servers =
                {
                    new ServerAddress { Name = node.Name, Address = spare.Address },
                },
            };
        return requests.FirstOrDefault() is { } request ? new Command { RequestAddresses = request } : null;
    }

    // A spare that has failed since it was requested does not hold up the next one.
    private static bool AwaitsOtherAddress(FleetData fleet, FleetNode node) =>
        node.Requested is { } request && fleet.Bans.Spares.GetValueOrDefault(request.Address) is not { State: SpareState.Unreachable };

    private static long? MovingSince(FleetData fleet, SpareAddress spare) =>
        spare.State == SpareState.InUse ? spare.SinceUnixMs
        : fleet.Nodes[spare.Server].Requested is { IsOwn: false } request && request.Address == spare.Address ? request.SinceUnixMs
        : null;
}
