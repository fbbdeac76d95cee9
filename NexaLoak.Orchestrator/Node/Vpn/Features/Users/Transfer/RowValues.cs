using System.Globalization;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Users.Transfer;

/// <summary>Shows in a dry run how a row of a table was understood.</summary>
internal static class RowValues
{
    /// <summary>The values of a row.</summary>
    public static ImportedValues Of(UserRecord row) =>
        new(
            Enabled: !row.IsOff,
            Timestamp.OrNull(row.ExpiresUnixMs),
            HoldSeconds: row.HoldMs == 0 ? null : (double)row.HoldMs / TimeSpan.MillisecondsPerSecond,
            QuotaBytes: row.QuotaBytes == 0 ? null : row.QuotaBytes,
            row.UsedBytes,
            ResetDays: row.ResetDays == 0 ? null : row.ResetDays,
            ResetDayOfMonth: row.ResetDayOfMonth == 0 ? null : row.ResetDayOfMonth,
            MaxDevices: row.Devices == 0 ? null : row.Devices,
            row.Groups.Split(',', StringSplitOptions.RemoveEmptyEntries),
            row.Note
        )
        {
            Plan = row.Plan.NullIfEmpty(),
            ExtraBytes = row.TopUpBytes,
        };

    /// <summary>A phrase for each value that is set. The time and the data are always named.</summary>
    public static string[] Describe(ImportedValues row)
    {
        string?[] phrases =
        [
            row.Enabled ? null : "disabled",
            row.Plan is { } plan ? $"plan {plan}" : null,
            row.HoldSeconds is { } seconds ? $"on hold, with {Days(seconds)} from the first use"
            : row.ExpiresAt is { } expiry ? $"expires {Words.Moment(expiry.ToUnixTimeMilliseconds())}"
            : "never expires",
            row.QuotaBytes is { } quota ? $"quota {ByteSize.Describe(quota)}" : "unlimited data",
            row.ExtraBytes > 0 ? $"{ByteSize.Describe(row.ExtraBytes)} extra" : null,
            row.UsedBytes > 0 ? $"{ByteSize.Describe(row.UsedBytes)} used" : null,
            row.ResetDayOfMonth is { } day ? $"reset on day {day} of each month"
            : row.ResetDays is { } days ? $"reset every {Plural.Of(days, "day")}"
            : null,
            row.MaxDevices is { } devices ? Plural.Of(devices, "device") : null,
            row.Groups.Count > 0 ? $"groups {string.Join(", ", row.Groups)}" : null,
            row.Note.Length > 0 ? $"note '{row.Note}'" : null,
        ];
        return [.. phrases.OfType<string>()];
    }

    private static string Days(double seconds) =>
        (seconds / TimeSpan.SecondsPerDay).ToString("0.####", CultureInfo.InvariantCulture) is not "1" and var days
            ? $"{days} days"
            : "1 day";
}
