namespace NexaLoak.Orchestrator.Features.Vpn.Rollouts;

/// <summary>The users' connections to the engine's inbounds.</summary>
internal interface IInboundConnections
{
    /// <summary>Whether a connection stays open for a few seconds, or users keep making short ones. A yes takes a while.</summary>
    Task<bool> AnyAsync(CancellationToken cancellationToken);
}
