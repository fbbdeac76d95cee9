using System.Net;
using NexaLoak.Orchestrator.Processes;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Vpn.Connections;

/// <summary>The connections of the fleet's users to a running engine.</summary>
internal interface IEngineConnections
{
    /// <summary>The ID of the engine's process.</summary>
    int Pid { get; }

    /// <summary>The CPU time of the engine's process.</summary>
    CpuTime ReadCpuTime();

    /// <summary>The number of its file descriptors, which only its own user may list.</summary>
    int CountOpenFiles();

    /// <summary>How long ago the engine last accepted a client's request.</summary>
    Task<TimeSpan> SinceLastRequestAsync();

    /// <summary>The open connections that match.</summary>
    IReadOnlyList<UserConnection> Find(Func<UserConnection, bool> matches);

    /// <summary>Ends connections that <see cref="Find"/> has returned.</summary>
    /// <returns>How many sockets were closed, and how many of them may have carried other connections too.</returns>
    (int Ended, int Shared) Disconnect(IReadOnlyCollection<UserConnection> connections);

    /// <summary>Ends all of the engine's TCP connections, to clients and to destinations, and returns their number.</summary>
    int DisconnectAll();

    /// <summary>Drops the UDP packets from all ports of these addresses, until their QUIC connections have timed out.</summary>
    void DropUdpFrom(IReadOnlyCollection<IPAddress> addresses);

    /// <summary>The devices of some users that are connected, or have just made a request.</summary>
    IReadOnlyList<DeviceUse> DevicesOf(Func<ulong, bool> isMeant);

    /// <summary>Ends each new connection of these devices as soon as it is logged, until the next call or for half a minute.</summary>
    void Refuse(IReadOnlySet<(ulong User, uint Device)> devices);
}
