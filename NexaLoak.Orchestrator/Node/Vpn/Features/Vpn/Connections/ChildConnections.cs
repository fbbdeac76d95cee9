using System.Collections.Concurrent;
using System.ComponentModel;
using System.Net;
using System.Text.Json;
using Microsoft.Win32.SafeHandles;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Processes;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Xray.Server;

namespace NexaLoak.Orchestrator.Features.Vpn.Connections;

/// <summary>
/// Learns from the access log of an engine, a child of this process, which user owns which connection. That stays in memory, and is
/// forgotten within minutes of a connection's end. Thread-safe.
/// </summary>
internal sealed class ChildConnections : IEngineConnections
{
    // Reading the socket table takes at most a twentieth of a core.
    private const int PausePerWork = 20;

    private static readonly TimeSpan CleanupInterval = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan BatchDelay = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan RefusalLease = TimeSpan.FromSeconds(30);

    private readonly ConcurrentQueue<AccessEntry> _entries = new();
    private readonly Lock _gate = new();
    private readonly Lock _timerGate = new();
    private readonly ChildProcess _engine;
    private readonly ListenerPorts _ports;
    private readonly ConnectionOwners _owners;
    private readonly UdpSessions _udp = new();
    private readonly RecentRequests _requests = new();
    private readonly TimeProvider _time;
    private readonly ITimer _timer;
    private readonly long _start;
    private TimeSpan _due = TimeSpan.MaxValue;
    private TimeSpan _pausedUntil;
    private TimeSpan _breakDebtUntil;
    private HashSet<IPEndPoint> _filtered = [];
    private volatile Refusal? _refusal;
    private bool _hasRefusedConnections;
    private long _lastRequestTicks;

    /// <param name="engine">The engine, just started.</param>
    /// <param name="ports">Its ports, from <see cref="ReadPorts"/>.</param>
    /// <param name="time">The clock.</param>
    public ChildConnections(ChildProcess engine, ListenerPorts ports, TimeProvider time)
    {
        (_engine, _ports, _time, _start) = (engine, ports, time, time.GetTimestamp());
        _owners = new ConnectionOwners(ports);
        _timer = time.CreateTimer(_ => OnTimer(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        engine.Said += Read;
        if (ports.HasUdp)
        {
            Schedule(TimeSpan.Zero);
        }
    }

    /// <inheritdoc/>
    public int Pid => _engine.Pid;

    private TimeSpan Now => _time.GetElapsedTime(_start);

    /// <summary>The ports of an engine's config. A config that is no JSON object has none, and the engine reports that itself.</summary>
    public static ListenerPorts ReadPorts(string configuration)
    {
        try
        {
            return new ListenerPorts(UserLists.Read(configuration));
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException or OperatorException)
        {
            return new ListenerPorts([]);
        }
    }

    /// <inheritdoc/>
    public CpuTime ReadCpuTime() => CpuTime.Of(_engine.Pid);

    /// <inheritdoc/>
    public int CountOpenFiles() => Directory.EnumerateFileSystemEntries($"/proc/{_engine.Pid}/fd").Count();

    /// <inheritdoc/>
    public Task<TimeSpan> SinceLastRequestAsync() => Task.FromResult(Now - TimeSpan.FromTicks(Volatile.Read(ref _lastRequestTicks)));

    /// <inheritdoc/>
    public IReadOnlyList<UserConnection> Find(Func<UserConnection, bool> matches)
    {
        lock (_gate)
        {
            if (!_owners.Known.Concat(_udp.Known).Concat(_entries.Select(entry => entry.Connection)).Any(matches))
            {
                return [];
            }

            Update();
            return [.. _owners.Open.Union(_udp.Known).Where(matches)];
        }
    }

    /// <inheritdoc/>
    public (int Ended, int Shared) Disconnect(IReadOnlyCollection<UserConnection> connections)
    {
        lock (_gate)
        {
            if (_engine.Exited.IsCompleted)
            {
                return default;
            }

            (IReadOnlySet<ulong> inodes, int shared) = _owners.SocketsOf(connections.ToHashSet().Contains);
            int ended = (inodes.Count == 0 ? 0 : EngineSockets.Break(_engine.Pid, inodes)) + _udp.Block(connections, Now);
            UpdateFilter();
            return (ended, shared);
        }
    }

    /// <inheritdoc/>
    public int DisconnectAll() =>
        ReadTcp() is [_, ..] open ? EngineSockets.Break(_engine.Pid, open.Select(socket => socket.Inode).ToHashSet()) : 0;

    /// <inheritdoc/>
    public void DropUdpFrom(IReadOnlyCollection<IPAddress> addresses)
    {
        lock (_gate)
        {
            _udp.Block(addresses, Now);
            UpdateFilter();
        }
    }

    /// <inheritdoc/>
    public IReadOnlyList<DeviceUse> DevicesOf(Func<ulong, bool> isMeant)
    {
        lock (_gate)
        {
            if (!_requests.Users.Concat(_entries.Select(entry => FleetUsers.NumberIn(entry.Connection.Label))).Any(isMeant))
            {
                return [];
            }

            Update();
            return _requests.DevicesOf(isMeant, _owners.Silences(), Now);
        }
    }

    /// <inheritdoc/>
    public void Refuse(IReadOnlySet<(ulong User, uint Device)> devices) =>
        _refusal = devices.Count == 0 ? null : new Refusal(devices, Now + RefusalLease);

    private bool IsRefused(UserConnection connection) =>
        _refusal is { } refusal && Now < refusal.Until && refusal.Devices.Contains(DeviceKey.Of(connection));

    // The engine drops log lines that are not read in time, so this must not wait for an update.
    private void Read(string line)
    {
        if (AccessEntry.Parse(line, Now) is { } entry)
        {
            bool staysOpen = IsRefused(entry.Connection) && !TryBreak(entry);
            _entries.Enqueue(entry);
            Volatile.Write(ref _lastRequestTicks, entry.Time.Ticks);
            if (staysOpen)
            {
                Volatile.Write(ref _hasRefusedConnections, true);
            }

            // The sooner a request without a socket is matched, the fewer sockets it may belong to.
            Schedule(staysOpen || _ports.Hiding(entry).Count > 0 ? TimeSpan.Zero : BatchDelay);
        }
    }

    // The engine logs a request before it connects to the destination, so this usually comes before the first reply.
    private bool TryBreak(AccessEntry entry)
    {
        if (entry.IsDatagram || entry.Connection.Client.Port == 0 || _breakDebtUntil - entry.Time > BatchDelay)
        {
            return false;
        }

        try
        {
            return EngineSockets.Break(_engine.Pid, entry.Connection.Client);
        }
        catch (Exception error) when (error is Win32Exception or IOException or UnauthorizedAccessException)
        {
            // The node's next Disconnect reports the error.
            return false;
        }
        finally
        {
            _breakDebtUntil = (_breakDebtUntil > entry.Time ? _breakDebtUntil : entry.Time) + ((Now - entry.Time) * PausePerWork);
        }
    }

    private void Schedule(TimeSpan delay)
    {
        lock (_timerGate)
        {
            TimeSpan now = Now;
            TimeSpan due = now + delay > _pausedUntil ? now + delay : _pausedUntil;
            if (due < _due)
            {
                _due = due;
                _timer.Change(due - now, Timeout.InfiniteTimeSpan);
            }
        }
    }

    private void OnTimer()
    {
        lock (_gate)
        {
            TimeSpan began = Now;
            try
            {
                bool hasRefused = Interlocked.Exchange(ref _hasRefusedConnections, false);
                Update();
                if (hasRefused)
                {
                    Disconnect([.. _owners.Open.Union(_udp.Known).Where(IsRefused)]);
                }
            }
            catch (Exception error) when (error is Win32Exception or IOException or UnauthorizedAccessException)
            {
                // Usually the engine has just exited. Otherwise the entries stay queued, and the next Find reports the error.
            }

            lock (_timerGate)
            {
                TimeSpan pause = (Now - began) * PausePerWork;
                (_due, _pausedUntil) = (TimeSpan.MaxValue, Now + (pause < BatchDelay ? pause : BatchDelay));
            }

            if (_hasRefusedConnections || _entries.Any(entry => entry.Time >= began && _ports.Hiding(entry).Count > 0))
            {
                Schedule(TimeSpan.Zero);
            }
            else if (!_entries.IsEmpty || !_owners.IsEmpty || _udp.Known.Count > 0 || _filtered.Count > 0 || _requests.Users.Any())
            {
                Schedule(_entries.IsEmpty && _filtered.Count == 0 ? CleanupInterval : BatchDelay);
            }
        }
    }

    private void Update()
    {
        AccessEntry[] entries = [.. _entries];
        IReadOnlyList<EngineSocket> tcp = ReadTcp();
        _owners.Update(entries.Where(entry => !entry.IsDatagram), tcp, Now);
        _requests.Update(entries, _owners.Known, Now);
        if (_ports.HasUdp)
        {
            IEnumerable<EngineSocket> udp = ReadTable("udp").Where(socket => !_ports.ContainsUdp(socket.Port));
            _udp.Update(
                entries.Where(_ports.MayBeUdp),
                tcp.Select(socket => (socket.Inode, false)).Concat(udp.Select(socket => (socket.Inode, true))),
                Now
            );
        }

        Array.ForEach(entries, entry => _entries.TryDequeue(out _));
        UpdateFilter();
    }

    private void UpdateFilter()
    {
        HashSet<IPEndPoint> blocked = _udp.Blocked(Now);
        if (!blocked.SetEquals(_filtered) && !_engine.Exited.IsCompleted)
        {
            HashSet<ulong> inbounds = [.. ReadTable("udp").Where(socket => _ports.ContainsUdp(socket.Port)).Select(socket => socket.Inode)];
            foreach (SafeFileHandle socket in EngineSockets.Borrow(_engine.Pid, inbounds))
            {
                UdpFilter.Set(socket, blocked);
            }

            // The timer lifts the block when its lease ends.
            Schedule(BatchDelay);
        }

        _filtered = blocked;
    }

    private IReadOnlyList<EngineSocket> ReadTcp()
    {
        try
        {
            return _engine.Exited.IsCompleted ? [] : TcpTable.ReadOpen(_ports.Contains);
        }
        catch (Win32Exception)
        {
            // Some container kernels have only the text table, which costs several times as much.
            return ReadTable("tcp");
        }
    }

    private IReadOnlyList<EngineSocket> ReadTable(string protocol) =>
        _engine.Exited.IsCompleted ? [] : EngineSockets.Read(_engine.Pid, protocol);

    private sealed record Refusal(IReadOnlySet<(ulong User, uint Device)> Devices, TimeSpan Until);
}
