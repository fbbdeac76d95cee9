using NexaLoak.Orchestrator.Fleet;

namespace NexaLoak.Orchestrator.Features;

/// <summary>The certificate of the service's domain, and its private key, as this server has them. Thread-safe.</summary>
internal interface IDomainCertificate
{
    /// <summary>Both in PEM; empty while the fleet has none, or this server can't read it.</summary>
    string Pem { get; }

    /// <summary>What another server should use. It differs from <see cref="Pem"/> only on a voter, during a rollout.</summary>
    string PemOn(FleetData fleet, string server) => Pem;
}
