using System.Net;
using System.Net.Sockets;

namespace NexaLoak.Orchestrator.Features.Health;

/// <summary>
/// Keeps the connections of probes that have timed out. A busy engine answers them later and a hung one never, so a watcher can tell the
/// two apart without the server's node, which may have crashed or lack CPU too. Thread-safe.
/// </summary>
internal sealed class LateAnswers(TimeProvider time) : IDisposable
{
    // Apps have given up by then.
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(20);

    private readonly Lock _lock = new();
    private readonly List<(IPEndPoint Service, Socket Connection, long Since)> _waiting = [];
    private readonly List<(IPEndPoint Service, long At)> _answers = [];
    private bool _isDisposed;

    /// <summary>Takes ownership of a probe's connection.</summary>
    public void Keep(IPEndPoint service, Socket connection)
    {
        lock (_lock)
        {
            if (_isDisposed)
            {
                connection.Dispose();
                return;
            }

            _waiting.Add((service, connection, time.GetTimestamp()));
        }
    }

    /// <summary>Notes the answers that have arrived, and closes the connections that have ended or waited too long.</summary>
    public void Collect()
    {
        lock (_lock)
        {
            _answers.RemoveAll(answer => time.GetElapsedTime(answer.At) > MaxWait);
            _waiting.RemoveAll(probe => TryClose(probe.Service, probe.Connection, probe.Since));
        }
    }

    public bool HasAnswered(IPEndPoint service, TimeSpan within)
    {
        lock (_lock)
        {
            return _answers.Exists(answer => answer.Service.Equals(service) && time.GetElapsedTime(answer.At) < within);
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        lock (_lock)
        {
            _isDisposed = true;
            _waiting.ForEach(probe => probe.Connection.Dispose());
            _waiting.Clear();
        }
    }

    private bool TryClose(IPEndPoint service, Socket connection, long since)
    {
        if (connection.Poll(0, SelectMode.SelectRead))
        {
            // A reset comes from the kernel, and is no answer.
            connection.Receive(stackalloc byte[1], SocketFlags.None, out SocketError error);
            if (error == SocketError.Success)
            {
                _answers.Add((service, time.GetTimestamp()));
            }
        }
        else if (time.GetElapsedTime(since) < MaxWait)
        {
            return false;
        }

        connection.Dispose();
        return true;
    }
}
