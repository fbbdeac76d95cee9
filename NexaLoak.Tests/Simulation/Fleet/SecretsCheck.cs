using NexaLoak.Orchestrator.Features.Certificates;
using NexaLoak.Orchestrator.Features.Secrets;
using NexaLoak.Orchestrator.Fleet.Secrets;

namespace NexaLoak.Tests.Simulation.Fleet;

/// <summary>The leader reads the secrets if any voter can, and the fleet's certificate does not expire.</summary>
internal sealed class SecretsCheck(World world)
{
    private static readonly TimeSpan HandoverLimit = TimeSpan.FromMinutes(3);
    private static readonly TimeSpan RenewalLimit = TimeSpan.FromHours(12);

    private (FleetSecrets? Of, DateTimeOffset? Time) _expiry;

    public IEnumerable<Lapse> Find(Server leader)
    {
        FleetSecrets secrets = world.Fleet.Secrets;
        if (!leader.ReadsSecrets)
        {
            return world.Log.Voters.FirstOrDefault(voter => voter is { IsConnected: true, ReadsSecrets: true }) is { } reader
                ? [new(Invariant.LeaderReadsSecrets, "", HandoverLimit, $"{leader.Name} leads without the key that {reader.Name} has.")]
                : [];
        }

        if (!ReferenceEquals(_expiry.Of, secrets))
        {
            _expiry = (secrets, IssuedCertificate.Parse(leader.Process!.Get<SecretStore>().Read(SecretNames.DomainTls))?.NotAfter);
        }

        return secrets.Secrets.ContainsKey(SecretNames.Acme) && _expiry.Time?.ToUnixTimeMilliseconds() < world.UnixMs
            ? [new(Invariant.CertificateIsRenewed, "", RenewalLimit, "The certificate has expired.")]
            : [];
    }
}
