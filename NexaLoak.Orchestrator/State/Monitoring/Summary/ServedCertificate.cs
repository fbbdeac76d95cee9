namespace NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

/// <summary>A TLS certificate that users or API clients see, with what depends on it.</summary>
/// <param name="Origin">Where it is kept.</param>
/// <param name="Names">Its DNS names and IP addresses.</param>
/// <param name="ExpiresUnixMs">The end of its validity.</param>
/// <param name="LifetimeMs">The length of its validity.</param>
internal sealed record ServedCertificate(CertificateOrigin Origin, string[] Names, long ExpiresUnixMs, long LifetimeMs)
{
    /// <summary>The file from which its renewals come, as <c>SERVER:PATH</c>; empty if there is none.</summary>
    public string Source { get; init; } = "";

    /// <summary>Whether it is its own issuer.</summary>
    public bool IsSelfSigned { get; init; }

    /// <summary>The inbounds whose links need it.</summary>
    public string[] Inbounds { get; init; } = [];

    /// <summary>The ports whose subscription URLs need it.</summary>
    public string[] SubscriptionPorts { get; init; } = [];
}
