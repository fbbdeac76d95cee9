namespace NexaLoak.Orchestrator.Features;

/// <summary>What the fleet's VPN services speak on their port.</summary>
internal interface IServedPort
{
    /// <summary>Whether a connection begins with TLS. In doubt it does: what belongs into TLS must never be sent without.</summary>
    bool IsTls { get; }

    /// <summary>Whether the observers' page can be had there. A service that the nodes do not configure has none.</summary>
    bool HasPage { get; }

    /// <summary>The port that probes use instead, because only it has the page; <c>null</c> for none.</summary>
    (int Port, bool IsTls)? OtherPagePort => null;

    /// <summary>A second public port with the page; <c>null</c> for none.</summary>
    int? ReservePagePort => null;

    /// <summary>The name of the other site that REALITY imitates on this port; <c>null</c> for none.</summary>
    string? ForeignName => null;

    /// <summary>Why the VPN config has the page on no port, and the remedy; <c>null</c> if it has, or if there is no config.</summary>
    string? PageProblem => null;
}
