using System.ComponentModel;
using System.Net;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Processes;

namespace NexaLoak.Orchestrator.Features.Users;

/// <summary>Knows whose connections are open, and ends those of users who have lost access: the engine only refuses new ones.</summary>
internal sealed partial class OpenSessions(TimeProvider time, ILogger<OpenSessions> logger)
{
    private volatile IEngineConnections? _connections;

    /// <summary>The engine was started as a child of this process.</summary>
    public void Follow(ChildProcess engine) => Follow(new ChildConnections(engine, time));

    /// <summary>The engine has these connections from now on; <c>null</c> when it has stopped.</summary>
    public void Follow(IEngineConnections? connections) => _connections = connections;

    /// <summary>From where some users are connected: what <see cref="DeviceKey"/> makes of it, by number of the user.</summary>
    public IReadOnlyDictionary<ulong, HashSet<uint>> DevicesOf(IReadOnlySet<ulong> users) =>
        (_connections?.Find((label, _) => users.Contains(FleetUsers.NumberIn(label))) ?? [])
            .GroupBy(owner => FleetUsers.NumberIn(owner.Value), owner => owner.Key.Address)
            .ToDictionary(user => user.Key, user => user.Select(address => DeviceKey.Of(user.Key, address)).ToHashSet());

    /// <summary>Ends the connections of users.</summary>
    /// <param name="labels">What the engine knows them by.</param>
    public void End(IReadOnlySet<string> labels)
    {
        if (labels.Count > 0)
        {
            End((label, _) => labels.Contains(label));
        }
    }

    /// <summary>Ends the connections of all users but those with these labels.</summary>
    public void EndAllExcept(IReadOnlySet<string> labels) => End((label, _) => !labels.Contains(label));

    /// <summary>Ends the connections of some devices.</summary>
    /// <param name="isMeant">Says by a user's number and the device whether it is one.</param>
    public void End(Func<ulong, uint, bool> isMeant) =>
        End((label, address) => FleetUsers.NumberIn(label) is > 0 and var user && isMeant(user, DeviceKey.Of(user, address)));

    private void End(Func<string, IPAddress, bool> isMeant)
    {
        try
        {
            if (_connections is { } connections && connections.Find(isMeant) is { Count: > 0 } meant)
            {
                int count = connections.Disconnect(meant.Select(owner => owner.Key));
                LogEnded(count);
            }
        }
        catch (Exception error) when (error is Win32Exception or IOException or UnauthorizedAccessException or OperatorException)
        {
            LogNotEnded(error.Message);
        }
    }

    [LoggerMessage(LogLevel.Information, "{Count} open connections of users were ended who are let in no more.")]
    private partial void LogEnded(int count);

    [LoggerMessage(LogLevel.Warning, "Users who are let in no more keep their open connections: {Reason}")]
    private partial void LogNotEnded(string reason);
}
