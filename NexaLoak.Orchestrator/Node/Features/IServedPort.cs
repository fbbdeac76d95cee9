namespace NexaLoak.Orchestrator.Features;

/// <summary>What the fleet's VPN services speak on their port.</summary>
internal interface IServedPort
{
    /// <summary>Whether a connection begins with TLS. In doubt it does: what belongs into TLS must never be sent without.</summary>
    bool IsTls { get; }

    /// <summary>Whether the observers' page can be had there. A service that the nodes do not configure has none.</summary>
    bool HasPage { get; }
}
