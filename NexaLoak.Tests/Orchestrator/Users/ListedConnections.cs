using System.Net;
using NexaLoak.Orchestrator.Features.Vpn.Connections;
using NexaLoak.Orchestrator.Processes;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Tests.Orchestrator.Users;

/// <summary>An engine whose connections and counters a test sets.</summary>
internal sealed class ListedConnections : IEngineConnections
{
    public List<UserConnection> Open { get; } = [];

    public int Pid => 0;

    public IReadOnlyList<DeviceUse> Devices { get; init; } = [];

    public Exception? Error { get; set; }

    public CpuTime Cpu { get; set; }

    /// <summary>If set, it waits for CPU for all of this clock's time.</summary>
    public TimeProvider? StarvedBy { get; init; }

    /// <summary>Whether the data plane fails to answer in time.</summary>
    public bool IsLate { get; set; }

    public TimeSpan SinceLastRequest { get; set; }

    public int CountOpenFiles() => 0;

    public CpuTime ReadCpuTime() => StarvedBy is { } clock ? Cpu with { Waiting = clock.GetElapsedTime(0) } : Cpu;

    public Task<TimeSpan> SinceLastRequestAsync() => IsLate ? new TaskCompletionSource<TimeSpan>().Task : Task.FromResult(SinceLastRequest);

    public IReadOnlyList<UserConnection> Find(Func<UserConnection, bool> matches) => [.. Open.Where(matches)];

    public (int Ended, int Shared) Disconnect(IReadOnlyCollection<UserConnection> connections) =>
        Error is null ? (Open.RemoveAll(connections.Contains), 0) : throw Error;

    public int DisconnectAll() => throw new NotSupportedException();

    public void DropUdpFrom(IReadOnlyCollection<IPAddress> addresses) => throw new NotSupportedException();

    public IReadOnlyList<DeviceUse> DevicesOf(Func<ulong, bool> isMeant) => [.. Devices.Where(device => isMeant(device.User))];

    public void Refuse(IReadOnlySet<(ulong User, uint Device)> devices) => throw new NotSupportedException();
}
