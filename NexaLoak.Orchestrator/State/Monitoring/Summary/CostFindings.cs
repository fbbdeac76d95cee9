using NexaLoak.Orchestrator.Fleet.Provisioning;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

/// <summary>Reports traffic allowances that run out, an exceeded budget, and orphaned addresses.</summary>
/// <remarks>A headline identifies its alert, so it contains no figure that changes.</remarks>
internal static class CostFindings
{
    private const double WarningShare = 0.8;

    // A forecast from less traffic than this share of the allowance is noise.
    private const double ForecastShare = 0.2;
    private const long ForecastMs = 3 * TimeSpan.MillisecondsPerDay;
    private const long UnreadableMs = 6 * TimeSpan.MillisecondsPerHour;

    /// <summary>The findings.</summary>
    public static IEnumerable<Verdict> Of(FleetData fleet, NodeView view)
    {
        FleetMachines machines = fleet.Machines;
        Verdict?[] findings =
        [
            .. machines.Costs.Traffic.Values.Select(traffic => Allowance(machines, traffic, view.NowUnixMs)),
            .. machines.Costs.Traffic.Values.Select(traffic => Unreadable(machines, traffic, view.NowUnixMs)),
            .. MonthlyBudget.Costs(machines, view.NowUnixMs).Select(cost => Exceeded(machines.Limits, cost)),
        ];
        return findings.OfType<Verdict>();
    }

    /// <summary>The findings on orphaned addresses, given what prevents their deletion.</summary>
    public static IEnumerable<Verdict> OrphanedAddresses(FleetData fleet, string? obstacle, NodeView view) =>
        fleet.Machines.Costs.Addresses.Values.Where(one => one.IsOrphaned).Select(one => Orphaned(one, obstacle, view)).OfType<Verdict>();

    /// <summary>The used traffic and the allowance, in words.</summary>
    public static string Describe(MachineTraffic traffic) =>
        $"{(traffic.IsEstimate ? "about " : "")}{ByteSize.Describe((ulong)traffic.UsedBytes)}"
        + (traffic.Price.IncludedBytes > 0 ? $" of {ByteSize.Describe((ulong)traffic.Price.IncludedBytes)}" : "");

    private static Verdict? Allowance(FleetMachines machines, MachineTraffic traffic, long nowUnixMs)
    {
        if (
            machines.Machines.GetValueOrDefault(traffic.Order) is not { IsStanding: true } machine
            || !traffic.IsCurrent(nowUnixMs)
            || !IsRunningOut(traffic, machine)
        )
        {
            return null;
        }

        MachinePrice price = traffic.Price;
        Message rate =
            price.ExtraCentsPerTerabyte > 0
                ? Message.Of("traffic_rate", $" at {MonthlyBudget.Money(price.ExtraCentsPerTerabyte, price.Currency):price} per TB")
                : "";
        return new Verdict(
            VerdictLevel.NeedsYou,
            traffic.ExtraBytes > 0
                ? Message.Of("allowance_exceeded", $"{traffic.Name:server} has exceeded its traffic allowance")
                : Message.Of("allowance_low", $"{traffic.Name:server} is running out of its traffic allowance"),
            0,
            Message.Of("keeps_serving", $"{traffic.Name:server} keeps serving."),
            Message.Of(
                "avoid_excess_traffic",
                $"{traffic.Name:server} has used {Describe(traffic):used} this month, and the provider may bill the excess{rate:rate}. To "
                    + $"avoid that, run {Advised.Drain(traffic.Name):drain}, or replace it with a size that includes more traffic."
            )
        );
    }

    private static bool IsRunningOut(MachineTraffic traffic, Machine machine)
    {
        double share = traffic.Price.IncludedBytes == 0 ? 0 : (double)traffic.UsedBytes / traffic.Price.IncludedBytes;
        if (share is < ForecastShare or >= WarningShare)
        {
            return share >= WarningShare;
        }

        long monthStart = MachineTraffic.MonthStart(traffic.MeasuredUnixMs);
        double remainingMs = Math.Max(0, traffic.MeasuredUnixMs - Math.Max(monthStart, machine.OrderedUnixMs)) * (1 - share) / share;
        return remainingMs < ForecastMs && MachineTraffic.MonthStart(traffic.MeasuredUnixMs + (long)remainingMs) == monthStart;
    }

    private static Verdict? Unreadable(FleetMachines machines, MachineTraffic traffic, long nowUnixMs) =>
        traffic.Error.Length > 0
        && nowUnixMs - traffic.MeasuredUnixMs >= UnreadableMs
        && machines.Machines.GetValueOrDefault(traffic.Order) is { Stage: MachineStage.Serving } machine
            ? new Verdict(
                VerdictLevel.NeedsYou,
                Message.Of("costs_unreadable", $"The fleet cannot read prices or traffic at {machine.Cloud:cloud}"),
                traffic.MeasuredUnixMs,
                Message.Of("budget_incomplete", $"The budget may miss traffic beyond the allowance."),
                Message.Of("fix_cause", $"Fix the cause: {Words.Sentence(traffic.Error):error}")
            )
            : null;

    // Every other cost is approved before it arises.
    private static Verdict? Exceeded(MachineLimits? limits, CurrencyCost cost) =>
        cost.TrafficCents > 0 && limits?.MonthlyIn(cost.Currency) is { } limit && cost.TotalCents > limit
            ? new Verdict(
                VerdictLevel.NeedsYou,
                Message.Of("budget_exceeded", $"The costs exceed the monthly limit of {MonthlyBudget.Money(limit, cost.Currency):limit}"),
                0,
                Message.Of("orders_within_budget", $"The fleet orders no server or address that the limit does not cover."),
                Message.Of(
                    "reduce_costs",
                    $"Traffic beyond the allowances costs {MonthlyBudget.Money(cost.TrafficCents, cost.Currency):cost} so far. Run "
                        + $"{Advised.ShowClouds():show} for the details, then drain servers or raise limits.monthly."
                )
            )
            : null;

    private static Verdict? Orphaned(TrackedAddress address, string? obstacle, NodeView view)
    {
        Message title = Message.Of("address_at_cloud", $"{address.Address:address} at {address.Cloud:cloud}");
        return address.Decision switch
        {
            ServerDecision.Keep => null,
            ServerDecision.None => DeletionFindings.Undecided(
                Message.Of("address_orphaned", $"The address {title:address} is orphaned, and still billed"),
                address.OrphanedUnixMs,
                address.Address,
                address.Address,
                obstacle is null ? null : new Message(obstacle),
                view
            ),
            _ => new Wait(
                Message.Of("address_being_deleted", $"The address {title:address} is being deleted"),
                address.OrphanedUnixMs,
                Words.Sentence(address.Error),
                DeletionFindings.StuckMs,
                Message.Of(
                    "delete_address",
                    $"Fix the cause ({DeletionFindings.Cause(address.Error):error}), or delete the address at the provider."
                )
            )
            {
                OverdueProblem = Message.Of(
                    "address_deletion_stuck",
                    $"The deletion of the address {title:address} is stuck, and it may still be billed"
                ),
                OverdueAction = Message.Of("keeps_trying", $"The fleet keeps trying."),
            }.At(view.NowUnixMs),
        };
    }
}
