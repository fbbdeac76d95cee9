namespace NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

/// <summary>Where a <see cref="ServedCertificate"/> is kept.</summary>
internal enum CertificateOrigin
{
    /// <summary>In the secret <c>domain-tls</c>.</summary>
    Domain,

    /// <summary>In the text of the VPN config.</summary>
    Config,

    /// <summary>In a file that the VPN config names.</summary>
    File,

    /// <summary>In the file <c>api.certificate</c>.</summary>
    Api,
}
