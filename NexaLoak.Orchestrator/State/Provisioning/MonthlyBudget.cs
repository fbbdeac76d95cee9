using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Provisioning;

/// <summary>Adds up the monthly costs by currency, and compares them with <c>limits.monthly</c>: pure functions.</summary>
internal static class MonthlyBudget
{
    /// <summary>Whether the state records currencies, addresses and traffic. Until an upgrade is finished it has only prices.</summary>
    public static bool IsItemized(FleetData fleet) => CommandKinds.IsAgreed(fleet, Command.KindOneofCase.OrderTestServer);

    /// <summary>The costs in each currency that has any, or has a limit of its own, in alphabetical order. Never empty.</summary>
    public static IReadOnlyList<CurrencyCost> Costs(FleetMachines machines, long nowUnixMs)
    {
        string[] currencies =
        [
            .. machines.Machines.Values.Where(machine => machine.IsStanding).Select(machine => machine.Currency),
            .. machines.Costs.Addresses.Values.Where(address => address.BudgetCents > 0).Select(address => address.Currency),
            .. machines.Costs.Traffic.Values.Where(one => one.IsCurrent(nowUnixMs) && one.ExtraCents > 0).Select(one => one.Price.Currency),
            .. machines.Limits?.ByCurrency.Keys ?? [],
        ];
        return [.. currencies.DefaultIfEmpty("").Distinct().Order(StringComparer.Ordinal).Select(one => In(machines, one, nowUnixMs))];
    }

    /// <summary>Why the budget does not allow an order, with the remedy; <c>null</c> when it does.</summary>
    /// <param name="fleet">The state.</param>
    /// <param name="order">The order. One without a provider has no currency yet, so no limit by currency refuses it.</param>
    /// <param name="nowUnixMs">The time.</param>
    public static string? WhyNotOrder(FleetData fleet, OrderMachine order, long nowUnixMs)
    {
        // The costs of a replaced server end with it, except for its traffic.
        FleetMachines machines = fleet.Machines;
        foreach (Machine old in fleet.Machines.Machines.Values.Where(one => order.Replaces.Length > 0 && one.Name == order.Replaces))
        {
            IEnumerable<string> addresses = machines.Costs.Addresses.Values.Where(one => one.Order == old.Id).Select(one => one.Address);
            machines = machines with
            {
                Machines = machines.Machines.Remove(old.Id),
                Costs = machines.Costs with { Addresses = machines.Costs.Addresses.RemoveRange(addresses) },
            };
        }

        return !IsItemized(fleet) ? WhyNot(machines, "", (long)order.MonthlyCents, nowUnixMs)
            : order.Cloud.Length > 0 ? WhyNot(machines, order.Price?.Currency ?? "", (long)order.MonthlyCents, nowUnixMs)
            : null;
    }

    /// <summary>Why the budget does not allow another address for a server; <c>null</c> when it does.</summary>
    public static string? WhyNotAddress(FleetMachines machines, Machine machine, long nowUnixMs) =>
        machine.Price is { AddressCents: > 0 } price ? WhyNot(machines, price.Currency, price.AddressCents, nowUnixMs) : null;

    /// <summary>Why the budget does not allow an additional monthly cost, with the remedy; <c>null</c> when it does.</summary>
    public static string? WhyNot(FleetMachines machines, string currency, long cents, long nowUnixMs)
    {
        if (machines.Limits is not { } limits)
        {
            return null;
        }

        if (limits.MonthlyIn(currency) is not { } limit)
        {
            return currency.Length > 0
                ? $"limits.monthly has no limit for {currency}. Add one, and run 'nexaloak clouds set FILE'."
                : "limits.monthly is set per currency, and this provider names none. Set 'currency' in its entry of the cloud config.";
        }

        // A server from an earlier version has no currency until the leader has looked it up, and may be billed in this one.
        long unpriced = machines.Machines.Values.Where(one => one is { IsStanding: true, Price: null }).Sum(one => one.MonthlyCents);
        long total = In(machines, currency, nowUnixMs).TotalCents + cents + (currency.Length > 0 ? unpriced : 0);
        return total <= limit
            ? null
            : $"All managed servers would cost {Money(total, currency)} a month: limits.monthly is {Money(limit, currency)}. "
                + "To raise it, run 'nexaloak clouds set FILE'.";
    }

    /// <summary>An amount with its currency, if it has one.</summary>
    public static string Money(long cents, string currency) => $"{MachineGates.Money(cents)} {currency}".TrimEnd();

    private static CurrencyCost In(FleetMachines machines, string currency, long nowUnixMs)
    {
        Machine[] servers = [.. machines.Machines.Values.Where(machine => machine.IsStanding && machine.Currency == currency)];
        return new CurrencyCost(
            currency,
            servers.Sum(machine => machine.MonthlyCents),
            machines.Costs.Addresses.Values.Where(address => address.Currency == currency).Sum(address => address.BudgetCents)
                + servers.Where(AwaitsAddress).Sum(machine => machine.Price?.AddressCents ?? 0),
            machines
                .Costs.Traffic.Values.Where(one => one.Price.Currency == currency && one.IsCurrent(nowUnixMs))
                .Sum(one => one.ExtraCents)
        );
    }

    // An address counts from the moment it is approved, so that two approvals cannot spend the same money.
    private static bool AwaitsAddress(Machine machine) =>
        machine.NextAddress.Length == 0 && (machine.IsTest ? machine.Stage <= MachineStage.Moving : machine.Stage == MachineStage.Moving);
}
