using System.Net;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Bans.Freezes;

namespace NexaLoak.Tests.Simulation.Fleet;

/// <summary>A server's stalled connections and its route for probes. The production code decides which probes are padded.</summary>
internal sealed class FreezeModel(FreezeTracker tracker) : IFreezeHost, IDisposable
{
    private const int BytesBeforeFreeze = 16 << 10;

    private List<TcpConnection> _stalled = [];
    private ushort _lastPort;
    private bool _isListening;

    public bool IsRelayed { get; private set; }

    /// <summary>Whether an app's probe over TCP gets its whole answer.</summary>
    public bool Probe(IPAddress client, int port, bool isFrozen)
    {
        if (!IsRelayed)
        {
            return true;
        }

        var source = new IPEndPoint(client, ++_lastPort);
        int? padding =
            !_isListening ? null
            : tracker.DependsOnPath(client) ? tracker.BeginProbe(source, $"{port}")
            : 0;
        if (isFrozen && padding > BytesBeforeFreeze)
        {
            Stall(source);
            return false;
        }

        return padding is not null;
    }

    public void StallPage(IPAddress client) => Stall(new IPEndPoint(client, ++_lastPort));

    // Apps give up a stalled connection before the next step.
    public List<TcpConnection> ReadFrozen(Func<int, bool> isPublicPort) =>
        Interlocked.Exchange(ref _stalled, []).FindAll(_ => isPublicPort(EngineModel.Settings.Port));

    public IDisposable StartRelay(Action<Task> watch, CancellationToken cancellationToken)
    {
        _isListening = true;
        return this;
    }

    public Task<bool> TryRouteAsync(bool isRelayed)
    {
        IsRelayed = isRelayed;
        return Task.FromResult(true);
    }

    public void Dispose() => _isListening = false;

    private void Stall(IPEndPoint source) => _stalled.Add(new TcpConnection(source) { Confirmed = BytesBeforeFreeze });
}
