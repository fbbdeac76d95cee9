using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Compatibility.Panels.Sheets;

/// <summary>How a table states a user.</summary>
/// <param name="HasTerm">Whether the expiry is a duration from the user's creation.</param>
/// <param name="HasUuid">False if the UUID is generated.</param>
internal sealed record SheetRow(bool HasTerm, bool HasUuid = false)
{
    // The export rounds a time on hold to hundredths of a day.
    private const long HoldPrecisionMs = TimeSpan.MillisecondsPerDay / 100;

    /// <summary>Completes what a row states less exactly than an existing user has it, so that a repeated import changes nothing.</summary>
    public void Align(UserRecord row, FleetUser local)
    {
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
