using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet.Traffic;

namespace NexaLoak.Orchestrator.Fleet.Users;

/// <summary>One change of an account's <see cref="AccountTerms"/>, with all that <see cref="PurchaseUndo"/> needs.</summary>
/// <param name="UnixMs">Its time, which is also its ID.</param>
/// <param name="Kind">What was done.</param>
/// <param name="Author">Who did it.</param>
internal sealed record PurchaseEntry(long UnixMs, PurchaseKind Kind, string Author)
{
    /// <summary>The plan of a sale or a renewal; empty for none.</summary>
    public string Plan { get; init; } = "";

    /// <summary>The time that it added or took.</summary>
    public long AddedMs { get; init; }

    /// <summary>The quota of a sale or a renewal. Otherwise the change of the limit.</summary>
    public long Bytes { get; init; }

    /// <summary>The terms that it replaced.</summary>
    public AccountTerms Before { get; init; }

    /// <summary>The time on hold that it left.</summary>
    public long HoldAfterMs { get; init; }

    /// <summary>Whether it set the usage to zero.</summary>
    public bool StartsPeriod { get; init; }

    /// <summary>The usage before it, if it moved the period.</summary>
    public ulong UsedBytes { get; init; }

    /// <summary>The traffic of its day before it, if it brought the next reset forward.</summary>
    public ulong DayBytes { get; init; }

    /// <summary>The plan that it replaced. This and the next three are <c>null</c> if it did not change them.</summary>
    public string? OldPlan { get; init; }

    public long? OldTermMs { get; init; }

    public uint? OldDevices { get; init; }

    public string? OldGroups { get; init; }

    /// <summary>Describes a change. A sale has no user before it.</summary>
    public static PurchaseEntry Of(PurchaseKind kind, FleetUser? before, FleetUser after, FleetTraffic traffic, CommandOrigin origin)
    {
        long now = origin.TimeUnixMs;
        var entry = new PurchaseEntry(now, kind, FleetRules.ToText(origin.Author, UserCommands.NameLength))
        {
            Plan = kind is PurchaseKind.Sale or PurchaseKind.Renewal ? after.Plan : "",
            AddedMs = after.TimeLeftMs(now) - (before?.TimeLeftMs(now) ?? 0) ?? 0,
            Bytes = Signed(after.QuotaBytes),
        };
        if (before is null)
        {
            return entry;
        }

        (Balance old, Balance present) = (Balance.Of(before, traffic, now), Balance.Of(after, traffic, now));
        bool startsPeriod = before.CountedFromUnixMs != after.CountedFromUnixMs;
        long today = now / TimeSpan.MillisecondsPerDay;
        return entry with
        {
            Kind = kind is PurchaseKind.Edit && startsPeriod ? PurchaseKind.Reset : kind,
            Bytes =
                kind is PurchaseKind.Renewal || present.LimitBytes == 0 ? entry.Bytes : Signed(present.LimitBytes) - Signed(old.LimitBytes),
            Before = AccountTerms.Of(before, now),
            HoldAfterMs = after.HoldMs,
            StartsPeriod = startsPeriod,
            UsedBytes = startsPeriod || PeriodEnd(before) != PeriodEnd(after) ? old.UsedBytes : 0,
            DayBytes = PeriodEnd(after) < PeriodEnd(before) ? traffic.Users.GetValueOrDefault(before.Number)?.Days.Since(today) ?? 0 : 0,
            OldPlan = before.Plan == after.Plan ? null : before.Plan,
            OldTermMs = before.TermMs == after.TermMs ? null : before.TermMs,
            OldDevices = before.Devices == after.Devices ? null : before.Devices,
            OldGroups = before.Groups == after.Groups ? null : before.Groups,
        };

        long PeriodEnd(FleetUser user) => Quota.NextReset(user, now) is > 0 and var reset ? reset : long.MaxValue;
    }

    /// <summary>The entry as the API shows it.</summary>
    public PurchaseResponse ToResponse(bool isLatest) =>
        new(
            UnixMs,
            Kind switch
            {
                PurchaseKind.Sale => "sale",
                PurchaseKind.Renewal => ExtendUserRequest.Renewal,
                PurchaseKind.TopUp => ExtendUserRequest.TopUp,
                PurchaseKind.Extension => "extension",
                PurchaseKind.Reset => "reset",
                _ => "edit",
            },
            Timestamp.Of(UnixMs),
            Author,
            Plan.NullIfEmpty(),
            AddedMs == 0 ? null : Math.Round((double)AddedMs / TimeSpan.MillisecondsPerDay, digits: 3),
            Bytes == 0 ? null : Bytes,
            CanUndo: isLatest && Kind is not PurchaseKind.Sale
        );

    private static long Signed(ulong bytes) => (long)Math.Min(bytes, long.MaxValue);
}
