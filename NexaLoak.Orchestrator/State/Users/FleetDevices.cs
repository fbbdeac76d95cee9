using System.Collections.Immutable;
using System.Text;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Users;

/// <summary>
/// From where users with a device limit are connected, over all servers together. When there are too many devices, those
/// stay that came last: a phone that has changed its network need not wait until its old address is forgotten.
/// </summary>
internal sealed record FleetDevices
{
    /// <summary>Before the first one.</summary>
    public static FleetDevices None { get; } = new();

    /// <summary>The devices, by number of the user and by what is known of the address.</summary>
    public PagedMap<(ulong User, uint Device), Device> Devices { get; init; } = new(digestOf: (key, device) =>
        RowDigest.Of(Encoding.UTF8.GetBytes(string.Join(' ', device.Servers)), key.User, key.Device, device.Number));

    /// <summary>The devices as a snapshot holds them.</summary>
    public IEnumerable<DeviceRecord> Records => Devices.Select(device =>
        new DeviceRecord { User = device.Key.User, Device = device.Key.Device, Number = device.Value.Number, Servers = { device.Value.Servers } });

    /// <summary>The number of the newest one.</summary>
    public ulong Count { get; init; }

    /// <summary>Those whose connections the servers end.</summary>
    public ImmutableSortedSet<(ulong User, uint Device)> Refused { get; init; } = [];

    /// <summary>What servers get to know that don't vote.</summary>
    public FleetDevices OnlyRefused => Refused.IsEmpty ? None : new FleetDevices { Refused = Refused };

    /// <summary>How many of a user's devices are connected and not refused.</summary>
    public int CountOf(ulong user) => CountPhones(Of(user).Select(device => device.Key).Where(key => !Refused.Contains(key)));

    /// <summary>How many of a user's devices are refused.</summary>
    public int CountRefused(ulong user) => CountPhones(RefusedOf(user));

    /// <summary>Each user is connected to a server from these addresses, and from no others.</summary>
    public FleetDevices With(string server, IEnumerable<(ulong User, IList<uint> Devices)> users)
    {
        PagedMap<(ulong User, uint Device), Device>.Editor devices = Devices.Edit();
        ImmutableSortedSet<string> onlyHere = [server];
        (FleetDevices basis, ulong count) = (this, Count);
        HashSet<ulong> seen = [];
        foreach ((ulong user, IList<uint> present) in users)
        {
            // A second entry for a user builds on the first.
            basis = seen.Add(user) ? basis : this with { Devices = devices.Commit() };
            Disconnect(devices, basis.Of(user).Where(device => !present.Contains(device.Key.Device)), server);
            foreach (uint device in present.Distinct())
            {
                Device? known = basis.Devices.GetValueOrDefault((user, device));
                devices.Set((user, device), known is null ? new Device(++count, onlyHere) : known with { Servers = known.Servers.Add(server) });
            }
        }

        return this with { Devices = devices.Commit(), Count = count };
    }

    /// <summary>Nobody is connected to a server any more.</summary>
    public FleetDevices Without(string server)
    {
        PagedMap<(ulong User, uint Device), Device>.Editor devices = Devices.Edit();
        Disconnect(devices, Devices, server);
        return this with { Devices = devices.Commit() };
    }

    /// <summary>Decides anew for all users whose connections are ended.</summary>
    public FleetDevices Judge(FleetUsers users) => (this with { Refused = [] }).Judge(users, Devices.Keys.Select(device => device.User));

    /// <summary>Decides it for the users with these numbers only, whose devices or limits have changed.</summary>
    public FleetDevices Judge(FleetUsers users, IEnumerable<ulong> numbers)
    {
        ImmutableSortedSet<(ulong User, uint Device)> refused = Refused;
        foreach (ulong number in numbers.Distinct())
        {
            (ulong, uint)[] excess = users.ByNumber.GetValueOrDefault(number) is { Devices: > 0 } user
                ? [.. Of(number).OrderByDescending(device => device.Value.Number).Select(device => device.Key)
                    .GroupBy(key => DeviceKinds.Of(key.Device)).SelectMany(kind => kind.Skip((int)user.Devices))]
                : [];
            refused = refused.Except(RefusedOf(number).Except(excess)).Union(excess);
        }

        return refused == Refused ? this : this with { Refused = refused };
    }

    /// <summary>What a snapshot holds of it; <c>null</c> for <see cref="None"/>.</summary>
    public DevicesRecord? ToRecord() => Count == 0 && Refused.IsEmpty ? null : new DevicesRecord
    {
        Count = Count,
        Devices = { Records },
        Refused = { Refused.GroupBy(device => device.User).Select(user => new UserDevices { User = user.Key, Devices = { user.Select(device => device.Device) } }) },
    };

    /// <summary>What <see cref="ToRecord"/> was called on.</summary>
    public static FleetDevices From(DevicesRecord? record) => record is null ? None : new FleetDevices
    {
        Count = record.Count,
        Devices = None.Devices.AddRange(record.Devices.Select(device => KeyValuePair.Create((device.User, device.Device), new Device(device.Number, [.. device.Servers])))),
        Refused = [.. record.Refused.SelectMany(user => user.Devices.Select(device => (user.User, device)))],
    };

    // The fewest phones that explain the keys.
    private static int CountPhones(IEnumerable<(ulong User, uint Device)> keys) =>
        keys.CountBy(key => DeviceKinds.Of(key.Device)).Select(kind => kind.Value).DefaultIfEmpty().Max();

    private static void Disconnect(
        PagedMap<(ulong User, uint Device), Device>.Editor devices, IEnumerable<KeyValuePair<(ulong User, uint Device), Device>> gone, string server)
    {
        foreach (((ulong, uint) key, Device device) in gone.Where(device => device.Value.Servers.Contains(server)))
        {
            if (device.Servers.Count == 1)
            {
                devices.Remove(key);
            }
            else
            {
                devices.Set(key, device with { Servers = device.Servers.Remove(server) });
            }
        }
    }

    private IEnumerable<KeyValuePair<(ulong User, uint Device), Device>> Of(ulong user) =>
        Devices.From((user, 0)).TakeWhile(device => device.Key.User == user);

    private IEnumerable<(ulong, uint)> RefusedOf(ulong user)
    {
        int found = Refused.IndexOf((user, 0));
        for (int i = found >= 0 ? found : ~found; i < Refused.Count && Refused[i].User == user; i++)
        {
            yield return Refused[i];
        }
    }
}
