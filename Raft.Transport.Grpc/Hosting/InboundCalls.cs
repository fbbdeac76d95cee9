namespace Raft.Transport.Grpc.Hosting;

/// <summary>The lifetime of peers' calls. They last until the node has stopped, because it needs them to transfer leadership.</summary>
internal sealed class InboundCalls : IDisposable
{
    private readonly CancellationTokenSource _end = new();

    /// <summary>Cancelled when the calls must end, so that the server can stop.</summary>
    public CancellationToken Ended => _end.Token;

    /// <summary>The application has opened a port for peers on its own server.</summary>
    public bool UseApplicationServer { get; set; }

    /// <summary>Ends the calls.</summary>
    public void End() => _end.Cancel();

    public void Dispose() => _end.Dispose();
}
