namespace NexaLoak.Orchestrator.Features;

/// <summary>The certificates of the users' names, and their private keys, as this server has them. Thread-safe.</summary>
internal interface IDomainCertificate
{
    /// <summary>A <see cref="CertificateBundle"/>; empty while the fleet has none, or this server can't read it.</summary>
    string Pem { get; }
}
