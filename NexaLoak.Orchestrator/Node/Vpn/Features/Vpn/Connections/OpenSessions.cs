using System.Collections.Concurrent;
using System.ComponentModel;
using System.Net;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Processes;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Vpn.Connections;

/// <summary>Knows whose connections are open, and ends those of users who have lost access: the engine only refuses new ones.</summary>
internal sealed partial class OpenSessions(TimeProvider time, ILogger<OpenSessions> logger)
{
    // The labels that the running engine has lost. A connection with one of them may be logged only later.
    private readonly ConcurrentDictionary<string, bool> _revoked = new(StringComparer.Ordinal);
    private volatile IEngineConnections? _connections;
    private bool _isRefusing;
    private Exception? _error;

    /// <summary>Which connections with a revoked label stay open, because their user has lost nothing.</summary>
    public Func<UserConnection, bool> Keeps
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    } = _ => false;

    /// <summary>The running engine; <c>null</c> if it has stopped, or runs as a unit of its own.</summary>
    public IEngineConnections? Engine => _connections;

    /// <summary>The latest failure to list or close connections since the previous call; <c>null</c> if there was none.</summary>
    public Exception? TakeError() => Interlocked.Exchange(ref _error, null);

    /// <summary>The engine was started as a child of this process.</summary>
    public void Follow(ChildProcess engine, ListenerPorts ports)
    {
        Follow(new ChildConnections(engine, ports, time));
        AccessLogPipe.Enlarge(engine.Pid, logger);
    }

    /// <summary>The engine has these connections from now on; <c>null</c> when it has stopped.</summary>
    public void Follow(IEngineConnections? connections)
    {
        _revoked.Clear();
        _connections = connections;
    }

    /// <summary>The devices of some users, given by number.</summary>
    public IReadOnlyList<DeviceUse> DevicesOf(IReadOnlySet<ulong> users) => _connections?.DevicesOf(users.Contains) ?? [];

    /// <summary>The devices of all users.</summary>
    public IReadOnlyList<DeviceUse> Devices() => _connections?.DevicesOf(_ => true) ?? [];

    /// <summary>The open connections of the fleet's users; none, with a warning in the log, if they cannot be listed.</summary>
    public IReadOnlyList<UserConnection> List()
    {
        try
        {
            return _connections?.Find(_ => true) ?? [];
        }
        catch (Exception error) when (error is Win32Exception or IOException or UnauthorizedAccessException or OperatorException)
        {
            Volatile.Write(ref _error, error);
            LogNotListed(error.Message);
            return [];
        }
    }

    /// <summary>Ends the connections of users whom the engine no longer accepts.</summary>
    /// <param name="labels">What the engine knew them by.</param>
    public void Revoke(IEnumerable<string> labels)
    {
        MarkRevoked(labels);
        EndRevoked();
    }

    /// <summary>The same, but leaves the work to the next call of <see cref="EndRevoked"/>.</summary>
    public void MarkRevoked(IEnumerable<string> labels)
    {
        foreach (string label in labels)
        {
            _revoked[label] = true;
        }
    }

    /// <summary>Call this before the engine accepts a user.</summary>
    public void Admit(string label) => _revoked.TryRemove(label, out _);

    /// <summary>Ends the connections of revoked users that have appeared since, such as a multiplexed one that was idle.</summary>
    public void EndRevoked()
    {
        if (!_revoked.IsEmpty)
        {
            End(connection => _revoked.ContainsKey(connection.Label) && !Keeps(connection));
        }
    }

    /// <summary>Revokes the labels of all connected users but these.</summary>
    public void EndAllExcept(IReadOnlySet<string> labels)
    {
        // Until the node knows the fleet's users, only the labels show who has kept their credentials.
        HashSet<string> stems = [.. labels.Select(UserLabel.StemOf)];
        Keeps = connection => stems.Contains(UserLabel.StemOf(connection.Label));
        Revoke(List().Select(connection => connection.Label).Where(label => !labels.Contains(label)));
    }

    /// <summary>Ends all of the engine's TCP connections, and returns whether there were any.</summary>
    public bool EndAll()
    {
        try
        {
            return _connections?.DisconnectAll() > 0;
        }
        catch (Exception error) when (error is Win32Exception or IOException or UnauthorizedAccessException or OperatorException)
        {
            LogNotCounted(error.Message);
            return false;
        }
    }

    /// <summary>Ends the connections of these devices, also those that they open until the next call.</summary>
    public void Refuse(IReadOnlySet<(ulong User, uint Device)> devices)
    {
        if (devices.Count > 0 || _isRefusing)
        {
            _connections?.Refuse(devices);
            _isRefusing = devices.Count > 0;
            End(connection => devices.Contains(DeviceKey.Of(connection)));
        }
    }

    /// <summary>Ends all connections over UDP from these addresses, whoever owns them.</summary>
    public void DropUdpFrom(IReadOnlyCollection<IPAddress> addresses)
    {
        try
        {
            if (addresses.Count > 0 && _connections is { } connections)
            {
                connections.DropUdpFrom(addresses);
                LogDropped(addresses.Count);
            }
        }
        catch (Exception error) when (error is Win32Exception or IOException or UnauthorizedAccessException or OperatorException)
        {
            Volatile.Write(ref _error, error);
            LogNotEnded(error.Message);
        }
    }

    private void End(Func<UserConnection, bool> isMeant)
    {
        try
        {
            if (_connections is { } connections && connections.Find(isMeant) is [_, ..] meant)
            {
                (int ended, int shared) = connections.Disconnect(meant);
                if (ended > 0)
                {
                    LogEnded(ended);
                }

                if (shared > 0)
                {
                    LogShared(shared);
                }
            }
        }
        catch (Exception error) when (error is Win32Exception or IOException or UnauthorizedAccessException or OperatorException)
        {
            Volatile.Write(ref _error, error);
            LogNotEnded(error.Message);
        }
    }

    [LoggerMessage(LogLevel.Information, "Closed {Count} open connections of users who no longer have access.")]
    private partial void LogEnded(int count);

    [LoggerMessage(
        LogLevel.Warning, "{Count} of the closed connections came through a proxy, and may have carried other users, who must reconnect.")]
    private partial void LogShared(int count);

    [LoggerMessage(
        LogLevel.Warning, "Dropping UDP from {Count} addresses for 45 s, because users without access are still connected from there.")]
    private partial void LogDropped(int count);

    [LoggerMessage(LogLevel.Warning, "Failed to close the connections of users who no longer have access: {Reason}")]
    private partial void LogNotEnded(string reason);

    [LoggerMessage(LogLevel.Warning, "Failed to close the engine's connections, so a part of the open downloads is not counted: {Reason}")]
    private partial void LogNotCounted(string reason);

    [LoggerMessage(LogLevel.Warning, "Failed to list the users' connections, so open downloads count only when they end: {Reason}")]
    private partial void LogNotListed(string reason);
}
