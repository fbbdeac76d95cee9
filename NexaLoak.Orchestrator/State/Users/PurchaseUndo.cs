using NexaLoak.Orchestrator.Fleet.Traffic;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Users;

/// <summary>Makes an account what it would be without its latest purchase, and with all the traffic that it has had since.</summary>
internal static class PurchaseUndo
{
    /// <summary>Applies the command.</summary>
    public static Transition Undo(FleetData fleet, UndoPurchase undo, CommandOrigin origin)
    {
        if (!fleet.Users.ByNumber.TryGetValue(undo.User, out FleetUser? user))
        {
            return Transition.NotFound(fleet, "The user has just been removed.");
        }

        PurchaseEntry? latest = user.History.Latest;
        if (latest is not null && latest.UnixMs != undo.Purchase)
        {
            return Transition.Refused(
                fleet,
                Message.Of(
                    "purchase_not_latest",
                    $"Nothing was undone, because this is not the latest purchase of {user.Name:name}. Look at the purchases again."
                )
            );
        }

        if (latest is null or { Kind: PurchaseKind.Sale })
        {
            return Transition.Refused(
                fleet,
                Message.Of("nothing_to_undo", $"{user.Name:name} has no purchase to undo. To take back a sale, remove the user.")
            );
        }

        FleetUser restored = Restore(user, latest);
        UserTraffic traffic = MoveUsage(user, restored, latest, fleet.Traffic, origin.TimeUnixMs);

        // The batch must see no change of the terms, which it would record as a further purchase.
        var batch = new UserBatch(
            fleet with
            {
                Traffic = fleet.Traffic with { Users = fleet.Traffic.Users.SetItem(user.Number, traffic) },
            },
            origin
        );
        return batch.Save(restored with { Devices = user.Devices }, restored) is { } conflict
            ? Transition.Refused(fleet, conflict)
            : Transition.Accepted(batch.ToState());
    }

    private static FleetUser Restore(FleetUser user, PurchaseEntry entry)
    {
        FleetUser restored = entry.Before.ApplyTo(user, entry.UnixMs) with
        {
            History = user.History.WithoutLatest(),
            UsedBytes = 0,
            Plan = entry.OldPlan ?? user.Plan,
            TermMs = entry.OldTermMs ?? user.TermMs,
            Devices = entry.OldDevices ?? user.Devices,
            Groups = entry.OldGroups ?? user.Groups,
        };

        // The first use is the only change of the terms that has no entry.
        return restored.HoldMs > 0 && entry.HoldAfterMs > 0 && user.HoldMs == 0
            ? Purchases.StartPrepaidPeriod(restored, user.ExpiresUnixMs - entry.HoldAfterMs)
            : restored;
    }

    private static UserTraffic MoveUsage(FleetUser user, FleetUser restored, PurchaseEntry entry, FleetTraffic fleet, long nowUnixMs)
    {
        UserTraffic traffic = fleet.Users.GetValueOrDefault(user.Number, UserTraffic.None);
        (long from, long to) = (Quota.PeriodAt(user, nowUnixMs), Quota.PeriodAt(restored, nowUnixMs));
        ulong counted = Balance.Of(user, fleet, nowUnixMs).UsedBytes;

        // If a reset has passed in only one of the two schedules, the counters cover another span than the period, and the days decide.
        ulong used = (to > entry.UnixMs, from > entry.UnixMs) switch
        {
            (false, false) => counted + (entry.StartsPeriod ? entry.UsedBytes : 0),
            (false, true) => entry.UsedBytes + Math.Max(counted + entry.DayBytes, Since(entry.UnixMs)) - entry.DayBytes,
            _ when from < to => Math.Min(counted, Since(to)),
            _ when from > to => Math.Max(counted, Since(to)),
            _ => counted,
        };

        // The two periods' counters say which part was uploaded, and through which servers. The rest counts as a download.
        Usage usage = traffic.In(from) ?? Usage.None;
        if (from != to && entry.StartsPeriod && traffic.In(to) is { } cleared)
        {
            Usage shares = usage.Shares.Aggregate(cleared, (sum, share) => sum.Add(share.Server, share.Up, share.Down));
            usage = shares with { Up = cleared.Up + usage.Up, Down = cleared.Down + usage.Down };
        }

        usage = usage.Up + usage.Down <= used ? usage : Usage.None;
        return traffic with
        {
            Latest = usage with { PeriodUnixMs = to, Down = used - usage.Up },
            Other = Array.Find([traffic.Latest, traffic.Other], other =>
                other?.PeriodUnixMs is > 0 and var period && period < Math.Min(from, to)
            ),
        };

        ulong Since(long unixMs) => traffic.Days.Since(unixMs / TimeSpan.MillisecondsPerDay);
    }
}
