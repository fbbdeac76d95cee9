using NexaLoak.Orchestrator.Fleet.Traffic;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Users;

/// <summary>The command by which servers tell from where users are connected.</summary>
internal static class DeviceCommands
{
    /// <summary>Users that one report names at most.</summary>
    public const int MostAtOnce = 1_000;

    /// <summary>Devices of one user on one server that are counted.</summary>
    public const int DevicesPerUser = 64;

    /// <summary>A server tells what has changed.</summary>
    public static Transition Report(FleetData fleet, ReportDevices report, CommandOrigin origin)
    {
        if (fleet.NodeByRaftId(origin.Proposer) is not { } node)
        {
            return Transition.Refused(fleet, $"No node with Raft id {origin.Proposer} is registered.");
        }

        uint maxKey = DeviceKinds.AreEnabled(fleet) ? DeviceKinds.Proxied : DeviceKinds.Hash;
        if (report.Users.Count > MostAtOnce
            || report.Users.Any(user => user.Devices.Count > DevicesPerUser || user.Devices.Any(device => device > maxKey)))
        {
            return Transition.Refused(fleet, "The report has too many users or devices, or an invalid one.");
        }

        FleetDevices devices = report.IsFirst ? fleet.Devices.Without(node.Name) : fleet.Devices;
        devices = devices.With(node.Name, report.Users.Select(user => (user.User, Find(user) is { Devices: > 0 } ? user.Devices : (IList<uint>)[])));
        FleetUsers users = FirstUse.IsEnabled(fleet) ? fleet.Users : fleet.Users.Set(
            report.Users.Where(user => user.Devices.Count > 0).Select(Find).OfType<FleetUser>().Select(user => user.Activated(origin.TimeUnixMs)));
        IEnumerable<ulong> changed = devices.Devices.ChangesSince(fleet.Devices.Devices).Select(device => device.Key.User);
        return Transition.Accepted(fleet with { Users = users, Devices = devices.Judge(users, changed) });

        FleetUser? Find(UserDevices reported) => fleet.Users.ByNumber.GetValueOrDefault(reported.User);
    }
}
