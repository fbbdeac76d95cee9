using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Fleet.Traffic;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Users;

/// <summary>The rules by which devices take and lose a user's slots. Those that came first hold them.</summary>
internal static class HardwareIds
{
    /// <summary>The highest device limit for which hardware IDs are stored.</summary>
    public const int MaxSlots = 32;

    /// <summary>The most entries in one report.</summary>
    public const int MaxPerReport = 2_000;

    /// <summary>The length to which the names of an app and a model are cut.</summary>
    public const int MaxNameLength = 64;

    /// <summary>Whether hardware IDs count for a user.</summary>
    public static bool CountFor(FleetData fleet, FleetUser user) =>
        fleet.HardwareIdMode != HardwareIdMode.Off && user.Devices is > 0 and <= MaxSlots;

    /// <summary>Whether the user's app must send one.</summary>
    public static bool AreRequired(FleetData fleet, FleetUser user) =>
        fleet.HardwareIdMode == HardwareIdMode.Require && CountFor(fleet, user);

    /// <summary>The user's devices and last refusal. After the limit was lowered, the last devices may exceed it.</summary>
    public static HardwareIdsRecord Of(FleetData fleet, FleetUser user, long nowUnixMs) =>
        (CountFor(fleet, user) ? TrafficOf(fleet, user.Number).Slots : DeviceSlots.None).At(nowUnixMs);

    /// <summary>A new fleet counts hardware IDs. One that is upgraded makes a later agreement, and goes on ignoring them.</summary>
    public static FleetData AfterAgreement(FleetData before, FleetData after) =>
        !CommandKinds.IsEstablished(before) && before.Users.Users.IsEmpty && FleetVersion.IsActive(after, 6)
            ? after with
            {
                HardwareIdMode = HardwareIdMode.Count,
            }
            : after;

    /// <summary>Applies the command.</summary>
    public static Transition SetMode(FleetData fleet, SetHardwareIdMode change) =>
        change.Mode is HardwareIdMode.Off or HardwareIdMode.Count or HardwareIdMode.Require
            ? Transition.Accepted(fleet with { HardwareIdMode = change.Mode })
            : Transition.Invalid(fleet, "The mode for hardware IDs is unknown.");

    /// <summary>Applies the command.</summary>
    public static Transition Report(FleetData fleet, ReportHardwareIds report, CommandOrigin origin)
    {
        if (report.Fetches.Count > MaxPerReport)
        {
            return Transition.Invalid(fleet, $"A report has at most {MaxPerReport} fetches.");
        }

        PagedMap<ulong, UserTraffic>.Editor users = fleet.Traffic.Users.Edit();
        foreach (IGrouping<ulong, HardwareIdFetch> fetches in report.Fetches.GroupBy(fetch => fetch.User))
        {
            if (fleet.Users.ByNumber.GetValueOrDefault(fetches.Key) is { } user && CountFor(fleet, user))
            {
                HardwareIdsRecord slots = fetches.Aggregate(Of(fleet, user, origin.TimeUnixMs), (known, fetch) =>
                    Add(known, fetch, user.Devices, origin.TimeUnixMs)
                );
                users.Set(user.Number, TrafficOf(fleet, user.Number) with { Slots = DeviceSlots.From(slots) });
            }
        }

        return Transition.Accepted(fleet with { Traffic = fleet.Traffic with { Users = users.Commit() } });
    }

    /// <summary>Applies the command. A device that is not there is gone already.</summary>
    public static Transition Remove(FleetData fleet, RemoveHardwareIds remove)
    {
        UserTraffic traffic = TrafficOf(fleet, remove.User);
        if (traffic.Slots.ToRecord() is not { } slots)
        {
            return Transition.Accepted(fleet);
        }

        var rest = new HardwareIdsRecord { Devices = { slots.Devices.Where(device => remove.HasHash && device.Hash != remove.Hash) } };
        PagedMap<ulong, UserTraffic> users = fleet.Traffic.Users.SetItem(remove.User, traffic with { Slots = DeviceSlots.From(rest) });
        return Transition.Accepted(fleet with { Traffic = fleet.Traffic with { Users = users } });
    }

    private static UserTraffic TrafficOf(FleetData fleet, ulong user) => fleet.Traffic.Users.GetValueOrDefault(user, UserTraffic.None);

    private static HardwareIdsRecord Add(HardwareIdsRecord slots, HardwareIdFetch fetch, uint limit, long nowUnixMs)
    {
        HardwareIdRecord? slot = slots.Devices.FirstOrDefault(device => device.Hash == fetch.Device?.Hash);
        if (slot is null && fetch is { IsNew: true, Device: { } added } && slots.Devices.Count < limit)
        {
            slots.Devices.Add(slot = new HardwareIdRecord { Hash = added.Hash, AddedUnixMs = nowUnixMs });
        }

        if (slot is not null)
        {
            slot.App = FleetRules.ToText(fetch.Device!.App, MaxNameLength);
            slot.Model = FleetRules.ToText(fetch.Device.Model, MaxNameLength);
            slot.SeenUnixMs = nowUnixMs;
        }
        else if (fetch.IsNew || fetch.Device is null)
        {
            slots.RefusedUnixMs = nowUnixMs;
        }

        return slots;
    }
}
