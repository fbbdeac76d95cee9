using NexaLoak.Orchestrator.Features.Users.Transfer;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Traffic;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Compatibility.Panels.Sheets;

/// <summary>How a table states a user.</summary>
/// <param name="HasTerm">Whether the expiry is a duration from the user's creation.</param>
/// <param name="HasUuid">False if the UUID is generated.</param>
internal sealed record SheetRow(bool HasTerm, bool HasUuid = false)
{
    // Earlier exports round a time on hold to hundredths of a day.
    private const long HoldPrecisionMs = TimeSpan.MillisecondsPerDay / 100;

    private static readonly string[] PlanSettings = ["expiry", "quota", "reset schedule", "device limit", "groups"];

    /// <summary>The import's settings that a row with a plan leaves empty.</summary>
    public IReadOnlyList<string> Unstated { get; init; } = [];

    /// <summary>Those of them that the plan has supplied.</summary>
    public IReadOnlyList<ImportSetting> FromPlan { get; init; } = [];

    /// <summary>Whether the plan's time starts with the first use; <c>null</c> if the row leaves that to the plan.</summary>
    public bool? IsOnHold { get; init; }

    /// <summary>Gives a row's user what its plan has for the empty settings, and returns how the row then states the user.</summary>
    public SheetRow TakePlan(PanelUser user, FleetData fleet)
    {
        UserRecord row = user.Record;
        if (fleet.FindPlan(row.Plan) is not { } plan)
        {
            // In a fleet without plans, the column is only the seller's label.
            user.Lose(
                !fleet.Plans.IsEmpty && (Unstated.Contains("expiry") || Unstated.Contains("quota")),
                $"the limits of the plan {row.Plan}, which the fleet does not have"
            );
            return this with { Unstated = [] };
        }

        user.Lose(IsOnHold is true && plan.TermMs == 0, $"the hold, because the plan {plan.Name} has no duration");
        plan = plan with { IsOnHold = IsOnHold ?? plan.IsOnHold };
        UserRecord sold = plan.ApplyTo(FleetUser.From(new UserRecord()), row.AddedUnixMs).ToRecord();
        foreach (string setting in PlanSettings.Intersect(Unstated))
        {
            ImportSetting.Named(setting).Copy(sold, row);
        }

        (row.Plan, row.TermMs) = (plan.Name, Unstated.Count > 0 ? plan.TermMs : row.TermMs);
        return this with
        {
            HasTerm = HasTerm || (Unstated.Contains("expiry") && row.ExpiresUnixMs > 0),
            Unstated = [],
            FromPlan = [.. PlanSettings.Intersect(Unstated).Select(ImportSetting.Named)],
        };
    }

    /// <summary>
    /// The plan's settings that an existing user takes. An account keeps what it has bought, so there are some only if the row corrects the
    /// plan of an earlier import, or if that plan did not exist yet.
    /// </summary>
    public IEnumerable<ImportSetting> CorrectionsFor(FleetUser local, UserRecord row) =>
        local.Plan.Length == 0 || local.History.Entries.Any(entry => entry.Kind is PurchaseKind.Sale or PurchaseKind.Renewal) ? []
        : local.TermMs == 0 ? FromPlan.Where(setting => setting.IsUnset(local.ToRecord()))
        : local.Plan == row.Plan ? []
        : FromPlan;

    /// <summary>Completes what a row states less exactly than an existing user has it, so that a repeated import changes nothing.</summary>
    public void Align(UserRecord row, FleetUser local, long nowUnixMs)
    {
        if (Math.Abs(Quota.NextReset(FleetUser.From(row), nowUnixMs) - Quota.NextReset(local, nowUnixMs)) < TimeSpan.MillisecondsPerSecond)
        {
            row.CountedFromUnixMs = row.CountedFromUnixMs == 0 ? 0 : Quota.PeriodAt(local, nowUnixMs);
            row.FirstResetUnixMs = local.FirstResetUnixMs;
            row.TopUpBytes = row.TopUpBytes == local.ExtraBytesAt(nowUnixMs) ? local.TopUpBytes : row.TopUpBytes;
        }

        row.ExpiresUnixMs += HasTerm ? local.AddedUnixMs - row.AddedUnixMs : 0;
        if (
            Math.Abs(row.ExpiresUnixMs - local.ExpiresUnixMs) < TimeSpan.MillisecondsPerSecond
            && Math.Abs(row.HoldMs - local.HoldMs) < HoldPrecisionMs
        )
        {
            (row.ExpiresUnixMs, row.HoldMs) = (local.ExpiresUnixMs, local.HoldMs);
        }

        if (!HasUuid || row.Id == local.Id)
        {
            local.Credentials.WriteTo(row).Id = local.Id;
        }
    }
}
