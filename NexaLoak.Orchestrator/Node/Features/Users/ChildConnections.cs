using System.Collections.Concurrent;
using System.Net;
using System.Text.RegularExpressions;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Processes;

namespace NexaLoak.Orchestrator.Features.Users;

/// <summary>
/// Learns from the access log of an engine, a child of this process, which user owns which connection. That stays in memory, and is
/// forgotten within minutes of a connection's end. Thread-safe.
/// </summary>
internal sealed partial class ChildConnections : IEngineConnections
{
    private static readonly TimeSpan CleanupInterval = TimeSpan.FromMinutes(1);

    private readonly ConcurrentDictionary<IPEndPoint, string> _owners = new();
    private readonly ChildProcess _engine;
    private readonly TimeProvider _time;
    private long _cleaned;

    public ChildConnections(ChildProcess engine, TimeProvider time)
    {
        (_engine, _time) = (engine, time);
        engine.Said += Read;
    }

    /// <inheritdoc/>
    public IReadOnlyList<KeyValuePair<IPEndPoint, string>> Find(Func<string, IPAddress, bool> matches)
    {
        KeyValuePair<IPEndPoint, string>[] known = [.. _owners.Where(owner => matches(owner.Value, owner.Key.Address))];
        if (known.Length == 0 || _engine.Exited.IsCompleted)
        {
            return [];
        }

        IReadOnlyDictionary<IPEndPoint, string> open = EngineSockets.Read(_engine.Pid);
        return [.. known.Where(owner => open.ContainsKey(owner.Key))];
    }

    /// <inheritdoc/>
    public int Disconnect(IEnumerable<IPEndPoint> clients)
    {
        if (_engine.Exited.IsCompleted)
        {
            return 0;
        }

        IReadOnlyDictionary<IPEndPoint, string> open = EngineSockets.Read(_engine.Pid);
        return EngineSockets.Break(_engine.Pid, clients.Where(open.ContainsKey).Select(client => open[client]).ToHashSet());
    }

    private void Read(string line)
    {
        if (Accepted().Match(line) is not { Success: true } match || !IPEndPoint.TryParse(match.Groups[1].Value, out IPEndPoint? client))
        {
            return;
        }

        _owners[client] = match.Groups[2].Value;
        if (_time.GetElapsedTime(_cleaned) >= CleanupInterval)
        {
            _cleaned = _time.GetTimestamp();
            ForgetClosed();
        }
    }

    private void ForgetClosed()
    {
        try
        {
            IReadOnlyDictionary<IPEndPoint, string> open = EngineSockets.Read(_engine.Pid);
            foreach (IPEndPoint closed in _owners.Keys.Where(client => !open.ContainsKey(client)))
            {
                _owners.TryRemove(closed, out _);
            }
        }
        catch (IOException)
        {
            // The engine has just exited, and its connections have ended.
            _owners.Clear();
        }
    }

    [GeneratedRegex($@" (?:tcp:)?(\S+) accepted .* email: ({FleetUsers.LabelPrefix}\S+)")]
    private static partial Regex Accepted();
}
