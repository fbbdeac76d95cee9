using System.Globalization;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

namespace NexaLoak.Orchestrator.Fleet.Users;

/// <summary>Renders balances, plans and purchases for the command line and the bots.</summary>
internal static class AccountText
{
    /// <summary>What is left, and until when.</summary>
    public static string Describe(BalanceResponse balance) =>
        (balance.LeftBytes is { } left ? $"{ByteSize.Describe(left)} left" : "unlimited traffic")
        + (balance.ResetsAt is { } reset ? $" until the reset at {Moment(reset)}" : "")
        + balance switch
        {
            { DaysLeft: null } => ", no expiry",
            { DaysLeft: 0 } => ", expired",
            { ExpiresAt: { } end } => $", {Days(balance.DaysLeft.Value)} until {Moment(end)}",
            _ => $", {Days(balance.DaysLeft.Value)} from the first use",
        };

    /// <summary>One line for each plan.</summary>
    public static string Describe(IReadOnlyList<PlanResponse> plans) =>
        plans.Count == 0
            ? "There are no plans. Add one with 'nexaloak users plans add NAME --duration 30d --quota 50GB'."
            : string.Join('\n', plans.Select(Describe));

    /// <summary>The plan on one line.</summary>
    public static string Describe(PlanResponse plan)
    {
        string?[] parts =
        [
            plan.Days is { } days ? Days(days) + (plan.OnHold ? " from the first use" : "") : "no expiry",
            plan.QuotaBytes is { } quota ? ByteSize.Describe(quota) : "unlimited traffic",
            plan.ResetDays is { } interval ? $"reset every {Days(interval)}" : null,
            plan.ResetDayOfMonth is { } day ? $"reset on day {day} of each month" : null,
            plan.MaxDevices is { } devices ? $"{devices} {(devices == 1 ? "device" : "devices")}" : null,
            plan.Groups.Count > 0 ? $"in {Words.List(plan.Groups)}" : null,
        ];
        return $"{plan.Name}: {string.Join(", ", parts.OfType<string>())}";
    }

    /// <summary>The user's balance, and a line for each purchase.</summary>
    public static string Purchases(UserResponse user) =>
        user.Purchases is null
            ? "This server keeps no purchases. Upgrade it first."
            : $"{user.Name}: {Describe(user.Balance)}\n"
                + (user.Purchases.Count == 0 ? "No purchases are recorded." : string.Join('\n', user.Purchases.Select(Describe)));

    /// <summary>The purchase that an undo takes back, and the balance after it.</summary>
    public static string Undone(PurchaseResponse purchase, UserResponse user, bool isDryRun) =>
        $"{(isDryRun ? "This would undo" : "Undone")}: {Describe(purchase)}\n"
        + $"{user.Name} {(isDryRun ? "would then have" : "now has")}: {Describe(user.Balance)}";

    private static string Describe(PurchaseResponse purchase)
    {
        bool isQuota = purchase.Kind is "sale" or ExtendUserRequest.Renewal;
        string?[] parts =
        [
            purchase.Kind.Replace('_', '-'),
            purchase.Plan is { } plan ? $"plan {plan}" : null,
            purchase.Days is { } days ? Sign(days) + Days(Math.Abs(days)) : null,
            purchase.Bytes is { } bytes ? Sign(bytes) + ByteSize.Describe((ulong)Math.Abs(bytes)) : null,
            purchase.By.Length > 0 ? $"by {purchase.By}" : null,
        ];
        return $"{Moment(purchase.At)}  {string.Join(", ", parts.OfType<string>())}";

        string Sign(double change) =>
            isQuota ? ""
            : change < 0 ? "-"
            : "+";
    }

    private static string Days(double days) => string.Create(CultureInfo.InvariantCulture, $"{days:0.###} {(days == 1 ? "day" : "days")}");

    private static string Moment(DateTimeOffset time) => Words.Moment(time.ToUnixTimeMilliseconds());
}
