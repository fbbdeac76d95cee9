using System.Collections.Immutable;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Users;

/// <summary>
/// From where users are connected, over all servers together: of those who may use a number of devices only, and of those whose time begins with the first connection. When there are too many, those
/// stay that came last: a phone that has changed its network need not wait until its old address is forgotten.
/// </summary>
internal sealed record FleetDevices
{
    /// <summary>Before the first one.</summary>
    public static FleetDevices None { get; } = new();

    /// <summary>The devices, by number of the user and by what is known of the address.</summary>
    public ImmutableSortedDictionary<(ulong User, uint Device), Device> Devices { get; init; } = ImmutableSortedDictionary<(ulong, uint), Device>.Empty;

    /// <summary>The number of the newest one.</summary>
    public ulong Count { get; init; }

    /// <summary>Those whose connections the servers end.</summary>
    public ImmutableSortedSet<(ulong User, uint Device)> Refused { get; init; } = [];

    /// <summary>What servers get to know that don't vote.</summary>
    public FleetDevices OnlyRefused => Refused.IsEmpty ? None : new FleetDevices { Refused = Refused };

    /// <summary>A user is connected to a server from these addresses, and from no others.</summary>
    public FleetDevices With(string server, ulong user, IEnumerable<uint> devices)
    {
        uint[] present = [.. devices.Distinct()];
        FleetDevices next = Remove(device => device.User == user && !present.Contains(device.Device), server);
        foreach (uint device in present)
        {
            Device known = next.Devices.GetValueOrDefault((user, device)) ?? new Device(next.Count + 1, []);
            next = next with { Devices = next.Devices.SetItem((user, device), known with { Servers = known.Servers.Add(server) }), Count = Math.Max(next.Count, known.Number) };
        }

        return next;
    }

    /// <summary>Nobody is connected to a server any more.</summary>
    public FleetDevices Without(string server) => Remove(static _ => true, server);

    /// <summary>Decides anew whose connections are ended.</summary>
    public FleetDevices Judge(FleetUsers users)
    {
        if (Devices.IsEmpty)
        {
            return this with { Refused = [] };
        }

        Dictionary<ulong, uint> limits = users.Users.Values.Where(user => user.Devices > 0).ToDictionary(user => user.Number, user => user.Devices);
        return this with
        {
            Refused =
            [
                .. Devices.GroupBy(device => device.Key.User).Where(user => limits.ContainsKey(user.Key))
                    .SelectMany(user => user.OrderByDescending(device => device.Value.Number).Skip((int)limits[user.Key]).Select(device => device.Key)),
            ],
        };
    }

    /// <summary>What a snapshot holds of it; <c>null</c> for <see cref="None"/>.</summary>
    public DevicesRecord? ToRecord() => Count == 0 && Refused.IsEmpty ? null : new DevicesRecord
    {
        Count = Count,
        Devices =
        {
            Devices.Select(device => new DeviceRecord { User = device.Key.User, Device = device.Key.Device, Number = device.Value.Number, Servers = { device.Value.Servers } }),
        },
        Refused = { Refused.GroupBy(device => device.User).Select(user => new UserDevices { User = user.Key, Devices = { user.Select(device => device.Device) } }) },
    };

    /// <summary>What <see cref="ToRecord"/> was called on.</summary>
    public static FleetDevices From(DevicesRecord? record) => record is null ? None : new FleetDevices
    {
        Count = record.Count,
        Devices = None.Devices.AddRange(record.Devices.Select(device => KeyValuePair.Create((device.User, device.Device), new Device(device.Number, [.. device.Servers])))),
        Refused = [.. record.Refused.SelectMany(user => user.Devices.Select(device => (user.User, device)))],
    };

    private FleetDevices Remove(Func<(ulong User, uint Device), bool> isMeant, string server)
    {
        ImmutableSortedDictionary<(ulong User, uint Device), Device>.Builder devices = Devices.ToBuilder();
        foreach (((ulong, uint) key, Device device) in Devices.Where(device => isMeant(device.Key) && device.Value.Servers.Contains(server)))
        {
            if (device.Servers.Count == 1)
            {
                devices.Remove(key);
            }
            else
            {
                devices[key] = device with { Servers = device.Servers.Remove(server) };
            }
        }

        return this with { Devices = devices.ToImmutable() };
    }
}
