using System.Collections.Concurrent;
using System.ComponentModel;
using System.Net;
using System.Text.RegularExpressions;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Processes;

namespace NexaLoak.Orchestrator.Features.Users;

/// <summary>
/// Knows whose connections are open, by what the engine tells of each, and ends those of users who are let in no more: the engine itself only refuses them new ones. That stays in memory, and is
/// forgotten within minutes of a connection's end.
/// </summary>
internal sealed partial class OpenSessions(TimeProvider time, ILogger<OpenSessions> logger)
{
    private static readonly TimeSpan Rest = TimeSpan.FromMinutes(1);

    private readonly ConcurrentDictionary<IPEndPoint, string> _owners = new();
    private ChildProcess? _engine;
    private long _cleaned;

    /// <summary>The engine was started.</summary>
    public void Follow(ChildProcess engine)
    {
        _owners.Clear();
        Volatile.Write(ref _engine, engine);
        engine.Said += Hear;
    }

    /// <summary>From where some users are connected: what <see cref="DeviceKey"/> makes of it, by number of the user.</summary>
    public IReadOnlyDictionary<ulong, HashSet<uint>> DevicesOf(IReadOnlySet<ulong> users)
    {
        KeyValuePair<IPEndPoint, string>[] known = [.. _owners.Where(owner => users.Contains(FleetUsers.NumberIn(owner.Value)))];
        if (known.Length == 0 || Volatile.Read(ref _engine) is not { Exited.IsCompleted: false } engine)
        {
            return new Dictionary<ulong, HashSet<uint>>();
        }

        IReadOnlyDictionary<IPEndPoint, string> open = EngineSockets.Read(engine.Pid);
        return known.Where(owner => open.ContainsKey(owner.Key))
            .GroupBy(owner => FleetUsers.NumberIn(owner.Value), owner => owner.Key.Address)
            .ToDictionary(user => user.Key, user => user.Select(address => DeviceKey.Of(user.Key, address)).ToHashSet());
    }

    /// <summary>Ends the connections of users.</summary>
    /// <param name="labels">What the engine knows them by.</param>
    public void End(IReadOnlySet<string> labels)
    {
        if (labels.Count > 0)
        {
            End((label, _) => labels.Contains(label));
        }
    }

    /// <summary>Ends the connections of some devices.</summary>
    /// <param name="isMeant">Says by a user's number and the device whether it is one.</param>
    public void End(Func<ulong, uint, bool> isMeant) =>
        End((label, address) => FleetUsers.NumberIn(label) is > 0 and var user && isMeant(user, DeviceKey.Of(user, address)));

    private void End(Func<string, IPAddress, bool> isMeant)
    {
        KeyValuePair<IPEndPoint, string>[] meant = [.. _owners.Where(owner => isMeant(owner.Value, owner.Key.Address))];
        if (meant.Length == 0 || Volatile.Read(ref _engine) is not { Exited.IsCompleted: false } engine)
        {
            return;
        }

        try
        {
            IReadOnlyDictionary<IPEndPoint, string> open = EngineSockets.Read(engine.Pid);
            HashSet<string> ended = [.. meant.Select(owner => open.GetValueOrDefault(owner.Key, ""))];
            if (ended.Remove("") && ended.Count == 0)
            {
                return;
            }

            LogEnded(EngineSockets.Break(engine.Pid, ended));
        }
        catch (Exception error) when (error is Win32Exception or IOException or UnauthorizedAccessException)
        {
            LogNotEnded(error.Message);
        }
    }

    private void Hear(string line)
    {
        if (Accepted().Match(line) is not { Success: true } match || !IPEndPoint.TryParse(match.Groups[1].Value, out IPEndPoint? user))
        {
            return;
        }

        _owners[user] = match.Groups[2].Value;
        if (time.GetElapsedTime(_cleaned) >= Rest && Volatile.Read(ref _engine) is { } engine)
        {
            _cleaned = time.GetTimestamp();
            Forget(engine);
        }
    }

    private void Forget(ChildProcess engine)
    {
        try
        {
            IReadOnlyDictionary<IPEndPoint, string> open = EngineSockets.Read(engine.Pid);
            foreach (IPEndPoint closed in _owners.Keys.Where(one => !open.ContainsKey(one)))
            {
                _owners.TryRemove(closed, out _);
            }
        }
        catch (IOException)
        {
            // The engine has just ended, and with it all that there is to forget.
            _owners.Clear();
        }
    }

    [GeneratedRegex($@" (?:tcp:)?(\S+) accepted .* email: ({FleetUsers.LabelPrefix}\S+)")]
    private static partial Regex Accepted();

    [LoggerMessage(LogLevel.Information, "{Count} open connections of users were ended who are let in no more.")]
    private partial void LogEnded(int count);

    [LoggerMessage(LogLevel.Warning, "Users who are let in no more keep their open connections: {Reason}")]
    private partial void LogNotEnded(string reason);
}
