using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Containment;

/// <summary>
/// Paces the new addresses of public servers: pure functions. A leaker finds each in DNS, so it only opens the subscription URL for a short
/// time. That is worth the most just after users have lost a private server. The pauses therefore start at zero then, and grow to a day.
/// </summary>
internal static class PublicRenewal
{
    private const long MaxPauseMs = TimeSpan.MillisecondsPerDay;

    /// <summary>Whether a banned public server may get a new address or a successor now.</summary>
    public static bool IsDue(FleetData fleet, long nowUnixMs)
    {
        if (fleet.Machines.Machines.Values.Any(machine => PublicServerChoice.IsComingSuccessor(fleet, machine)))
        {
            return false;
        }

        FleetNode? newest = fleet
            .Nodes.Values.Where(node => PublicServerChoice.IsPublic(fleet, node))
            .MaxBy(node => RenewedAt(fleet, node));
        if (newest is null || RenewedAt(fleet, newest) is not { } renewed)
        {
            return true;
        }

        // One address that works is enough for the URL, and a second would be blocked together with it.
        if (fleet.Machines.IsTested(newest.Name) || fleet.Bans.Of(newest) is not { } ban)
        {
            return nowUnixMs - renewed >= MaxPauseMs;
        }

        // Apps update hourly. After whole hours, the next address serves those whose turn came just after the ban.
        long pauseMs = Math.Clamp(ban.SinceUnixMs - LastLoss(fleet), 0, MaxPauseMs);
        return nowUnixMs - ban.SinceUnixMs >= pauseMs - (pauseMs % TimeSpan.MillisecondsPerHour);
    }

    private static long? RenewedAt(FleetData fleet, FleetNode node) =>
        fleet.Bans.Spares.GetValueOrDefault(node.Address) is { State: SpareState.InUse } spare ? spare.SinceUnixMs
        : fleet.Machines.Of(node.Name) is { } machine ? AddressBudget.SpentAt(machine).Max(time => (long?)time)
        : null;

    // When a user outside quarantine last lost a private address.
    private static long LastLoss(FleetData fleet)
    {
        ulong[] quarantined = [.. fleet.Containment.Rulings.Where(ruling => ruling.Value.IsQuarantine).Select(ruling => ruling.Key)];
        IEnumerable<long> losses =
            from address in fleet.Containment.Addresses
            where
                address.Value.Grants.Any(grant =>
                    (ulong)quarantined.Count(user => user >= grant.First && user < grant.End) < grant.End - grant.First
                )
            let node = fleet.NodeByAddress(address.Key)
            select (node is null ? null : fleet.Server(node).CrashedSince) ?? address.Value.EndedUnixMs;
        return losses.DefaultIfEmpty().Max();
    }
}
