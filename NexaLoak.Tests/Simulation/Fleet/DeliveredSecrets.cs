using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Secrets;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Secrets;

namespace NexaLoak.Tests.Simulation.Fleet;

/// <summary>The secrets of the VPN config that a voter has decrypted and sent to an exit node.</summary>
internal sealed class DeliveredSecrets : IDomainCertificate, IRevisionSecrets
{
    private IReadOnlyDictionary<string, string> _secrets = new Dictionary<string, string>();

    /// <summary>The state that they were taken from; null before the first delivery.</summary>
    public FleetData? Basis { get; private set; }

    public string Pem => _secrets.GetValueOrDefault(SecretNames.DomainTls, "");

    public IReadOnlyDictionary<string, string> On(string server, FleetData? fleet = null) => _secrets;

    public void Receive(FleetData fleet, string server, NodeProcess voter)
    {
        bool isCurrent =
            ReferenceEquals(Basis?.Secrets, fleet.Secrets)
            && ReferenceEquals(Basis.VpnRollout, fleet.VpnRollout)
            && ReferenceEquals(Basis.Vpn, fleet.Vpn);
        if (!isCurrent && voter.Get<SecretStore>() is var store && store.KeyIn(fleet.Secrets) is not null)
        {
            (Basis, _secrets) = (fleet, store.On(server, fleet));
        }
    }
}
