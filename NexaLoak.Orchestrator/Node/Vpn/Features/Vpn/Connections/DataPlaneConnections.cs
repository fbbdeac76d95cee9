using System.Net;
using NexaLoak.Orchestrator.Processes;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Vpn.Connections;

/// <summary>
/// The connections of an engine in the data plane. The data plane reads the access log even while no node runs, and it ends connections
/// itself, because a kernel with Yama lets only an ancestor of the engine do that.
/// </summary>
internal sealed class DataPlaneConnections(DataPlaneClient dataPlane, int pid) : IEngineConnections
{
    /// <inheritdoc/>
    public int Pid => pid;

    /// <inheritdoc/>
    public CpuTime ReadCpuTime() => CpuTime.Of(pid);

    /// <inheritdoc/>
    public int CountOpenFiles() =>
        dataPlane
            .Send(
                new DataPlaneRequest
                {
                    Action = DataPlaneAction.Describe,
                    Program = DataPlaneClient.Engine,
                    CountsFiles = true,
                }
            )
            .OpenFiles;

    /// <inheritdoc/>
    public async Task<TimeSpan> SinceLastRequestAsync() =>
        TimeSpan.FromMilliseconds((await dataPlane.DescribeAsync(DataPlaneClient.Engine)).SinceRequestMs);

    /// <inheritdoc/>
    public IReadOnlyList<UserConnection> Find(Func<UserConnection, bool> matches) =>
        [.. ConnectionsIn(List(devices: false)).Where(matches)];

    /// <inheritdoc/>
    public IReadOnlyList<DeviceUse> DevicesOf(Func<ulong, bool> isMeant)
    {
        DeviceUse[]? devices = List(devices: true).Devices?.Devices.Where(device => isMeant(device.User)).ToArray();
        return devices is [] or [{ Address.Length: > 0 }, ..] ? devices : [.. FromEarlierVersion(devices, isMeant)];
    }

    /// <inheritdoc/>
    public void Refuse(IReadOnlySet<(ulong User, uint Device)> devices) =>
        dataPlane.Send(
            new DataPlaneRequest
            {
                Action = DataPlaneAction.EndConnections,
                Program = DataPlaneClient.Engine,
                Refused = new DeviceList { Devices = { devices.Select(one => new DeviceUse { User = one.User, Device = one.Device }) } },
            }
        );

    /// <inheritdoc/>
    public (int Ended, int Shared) Disconnect(IReadOnlyCollection<UserConnection> connections)
    {
        DataPlaneReply reply = dataPlane.Send(
            new DataPlaneRequest
            {
                Action = DataPlaneAction.EndConnections,
                Program = DataPlaneClient.Engine,
                Clients = { connections.Select(connection => connection.Client.ToString()) },
                ClientLabels = { connections.Select(connection => connection.Label) },
            }
        );
        return (reply.EndedConnections, reply.SharedConnections);
    }

    /// <inheritdoc/>
    public int DisconnectAll() =>
        dataPlane
            .Send(
                new()
                {
                    Action = DataPlaneAction.EndConnections,
                    Program = DataPlaneClient.Engine,
                    EndsAll = true,
                }
            )
            .EndedConnections;

    /// <inheritdoc/>
    public void DropUdpFrom(IReadOnlyCollection<IPAddress> addresses) =>
        dataPlane.Send(
            new DataPlaneRequest
            {
                Action = DataPlaneAction.EndConnections,
                Program = DataPlaneClient.Engine,
                DroppedAddresses = { addresses.Select(address => address.ToString()) },
            }
        );

    // A data plane from before an upgrade has other keys and no addresses, or lists no devices at all.
    private IEnumerable<DeviceUse> FromEarlierVersion(DeviceUse[]? devices, Func<ulong, bool> isMeant)
    {
        Dictionary<(ulong, uint), DeviceUse>? listed = devices?.ToDictionary(device => (device.User, device.Device));
        IEnumerable<DeviceUse> uses =
            from connection in ConnectionsIn(List(devices: false))
            let key = DeviceKey.Of(connection)
            where isMeant(key.User)
            let known = listed?.GetValueOrDefault((key.User, DeviceKey.OfEarlierVersion(key.User, connection.Client.Address)))
            where listed is null || known is not null
            select new DeviceUse(known ?? new DeviceUse { IsOpen = true })
            {
                User = key.User,
                Device = key.Device,
                Address = connection.Client.Address.ToString(),
            };
        return uses.OrderBy(use => use.IdleMs).DistinctBy(use => (use.User, use.Device));
    }

    private static IEnumerable<UserConnection> ConnectionsIn(DataPlaneReply reply) =>
        reply
            .Connections.Select(client => new UserConnection(client.Value, IPEndPoint.Parse(client.Key))
            {
                Inbound = reply.Inbounds.GetValueOrDefault(client.Key, ""),
            })
            .Concat(reply.FurtherConnections.Select(one => new UserConnection(one.Label, IPEndPoint.Parse(one.Client))));

    private DataPlaneReply List(bool devices) =>
        dataPlane.Send(
            new DataPlaneRequest
            {
                Action = DataPlaneAction.ListConnections,
                Program = DataPlaneClient.Engine,
                ListsDevices = devices,
            }
        );
}
