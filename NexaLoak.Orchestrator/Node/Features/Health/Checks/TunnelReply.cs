namespace NexaLoak.Orchestrator.Features.Health.Checks;

/// <summary>What came back through a <see cref="Tunnel"/>.</summary>
/// <param name="Status">The HTTP status; 0 if there was no valid response.</param>
/// <param name="IsInvalid">Whether bytes arrived that are no valid response.</param>
internal readonly record struct TunnelReply(int Status, bool IsInvalid)
{
    /// <summary>Whether the target answered with success or a redirect.</summary>
    public bool IsSuccess => Status is >= 200 and < 400;

    /// <summary>Whether no byte arrived.</summary>
    public bool IsEmpty => Status == 0 && !IsInvalid;
}
