using Microsoft.Win32.SafeHandles;

namespace NexaLoak.Orchestrator.Features.Subscriptions.Quality;

/// <summary>This server's kernel. Most pages and all probes end between two readings, so it also watches connections close.</summary>
internal sealed class KernelTcpStatistics : ITcpStatistics, IDisposable
{
    private SafeFileHandle? _closing;

    /// <inheritdoc/>
    public IReadOnlyList<TcpStatistics> Read(int port) => TcpTable.ReadStatistics(port, _closing ??= TcpTable.WatchClosing());

    /// <inheritdoc/>
    public void Dispose() => _closing?.Dispose();
}
