namespace NexaLoak.Orchestrator.Features;

/// <summary>The certificate of the service's domain, and its private key, as this server has them. Thread-safe.</summary>
internal interface IDomainCertificate
{
    /// <summary>Both in PEM; empty while the fleet has none, or this server can't read it.</summary>
    string Pem { get; }
}
