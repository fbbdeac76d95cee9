using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Secrets;
using NexaLoak.Orchestrator.Fleet;

namespace NexaLoak.Tests.Simulation.Fleet;

/// <summary>The certificate and the REALITY key that a voter has decrypted and sent to an exit node.</summary>
internal sealed class DeliveredSecrets : IDomainCertificate, IRealityKey
{
    private string _key = "";

    /// <summary>The state that they were taken from; null before the first delivery.</summary>
    public FleetData? Basis { get; private set; }

    public string Pem { get; private set; } = "";

    public string PemOn(FleetData fleet, string server) => Pem;

    public string KeyOn(string server) => _key;

    public void Receive(FleetData fleet, string server, NodeProcess voter)
    {
        bool isCurrent =
            ReferenceEquals(Basis?.Secrets, fleet.Secrets)
            && ReferenceEquals(Basis.VpnRollout, fleet.VpnRollout)
            && ReferenceEquals(Basis.Vpn, fleet.Vpn);
        if (!isCurrent && voter.Get<SecretStore>() is var store && store.KeyIn(fleet.Secrets) is not null)
        {
            (Basis, Pem, _key) = (fleet, store.PemOn(fleet, server), store.KeyOn(server));
        }
    }
}
