using System.Globalization;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Provisioning;

/// <summary>
/// What keeps the fleet from renting without end, each for itself: pure functions that all nodes apply alike. So no leader can go past them, whatever it believes.
/// </summary>
internal static class MachineGates
{
    // The censor follows the fleet, or knows its protocol: then further addresses are burned for nothing.
    private const int MostFreshBans = 3;

    /// <summary>Why an order is refused, in one line with what to do; <c>null</c> when it is not.</summary>
    public static string? WhyNotOrder(FleetData fleet, OrderMachine order, long nowUnixMs)
    {
        FleetMachines machines = fleet.Machines;
        if (machines.Limits is not { } limits)
        {
            return "No cloud provider is configured. Add providers with 'nexaloak clouds set FILE'.";
        }

        if (fleet.FindServer(order.Replaces) is { RunsEngine: false })
        {
            return $"{order.Replaces} is an entry server, and a provisioned one would be an exit. Use "
                + $"'nexaloak servers join-token --entry'.";
        }

        // What a server costs that is to be replaced ends with it.
        Machine[] standing = [.. machines.Machines.Values.Where(machine => machine.IsStanding && (order.Replaces.Length == 0 || machine.Name != order.Replaces))];
        return order.Replaces.Length > 0 && standing.FirstOrDefault(machine => machine.Replaces == order.Replaces && machine.IsComing) is { } successor
                ? $"{successor.Name} is already being provisioned to replace {order.Replaces}."
            : standing.Length >= limits.Machines ? Past($"{standing.Length} managed servers", "servers", limits.Machines)
            : MadeWithin(TimeSpan.MillisecondsPerHour) >= limits.PerHour ? Past($"{MadeWithin(TimeSpan.MillisecondsPerHour)} new servers within an hour", "perHour", limits.PerHour)
            : MadeWithin(TimeSpan.MillisecondsPerDay) >= limits.PerDay ? Past($"{MadeWithin(TimeSpan.MillisecondsPerDay)} new servers within a day", "perDay", limits.PerDay)
            : MonthlyBudget.WhyNotOrder(fleet, order, nowUnixMs) is { } overBudget ? overBudget
            : IsFollowed(fleet, nowUnixMs)
                ? $"{MostFreshBans} new servers were banned within a day of their start, so provisioning is suspended. "
                    + "Find out how the censor detects them, then run 'nexaloak clouds resume'."
            : null;
        int MadeWithin(long time) => machines.Machines.Values.Count(machine => machine.IsMade && nowUnixMs - machine.OrderedUnixMs < time);
    }

    /// <summary>Whether new servers are banned at once.</summary>
    public static bool IsFollowed(FleetData fleet, long nowUnixMs) => fleet.Machines.Machines.Values.Count(machine =>
        machine.BannedUnixMs > Math.Max(fleet.Machines.ResumedUnixMs, nowUnixMs - TimeSpan.MillisecondsPerDay)
        && machine.BannedUnixMs - (machine.ServedUnixMs == 0 ? machine.BannedUnixMs : machine.ServedUnixMs) < TimeSpan.MillisecondsPerDay) >= MostFreshBans;

    /// <summary>Hundredths as people write them.</summary>
    public static string Money(long cents) => (cents / 100m).ToString("0.00", CultureInfo.InvariantCulture);

    private static string Past(string what, string limit, int most) =>
        string.Create(CultureInfo.InvariantCulture, $"{what}: limits.{limit} is {most}. To raise it, run 'nexaloak clouds set FILE'.");
}
