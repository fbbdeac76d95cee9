using NexaLoak.Orchestrator.Api.Operator;

namespace NexaLoak.Orchestrator.Remote;

/// <summary>Reaches a server's node through a login that is already open, and that stays open.</summary>
internal sealed class SessionChannel(SshSession session, FleetServer server) : INodeChannel
{
    /// <inheritdoc/>
    public Task<string> OpenAsync(CancellationToken cancellationToken) => Task.FromResult(session.Target.ToString());

    /// <inheritdoc/>
    public SocketsHttpHandler CreateHandler() => NodeLogin.HandlerFor(() => (session, server));

    /// <inheritdoc/>
    public void Dispose() { }
}
