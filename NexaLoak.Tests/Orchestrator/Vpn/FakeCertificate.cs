using NexaLoak.Orchestrator.Features;

namespace NexaLoak.Tests.Orchestrator.Vpn;

/// <summary>The fleet's certificate for its domain is what the test says.</summary>
internal sealed class FakeCertificate : IDomainCertificate
{
    public string Pem { get; set; } = "";
}
