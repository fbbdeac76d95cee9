using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Certificates;
using NexaLoak.Orchestrator.Features.Secrets;
using NexaLoak.Orchestrator.Fleet.Secrets;

namespace NexaLoak.Tests.Simulation.Fleet;

/// <summary>The leader reads the secrets if any voter can, and every name in use has a certificate that has not expired.</summary>
internal sealed class SecretsCheck(World world)
{
    private static readonly TimeSpan HandoverLimit = TimeSpan.FromMinutes(3);
    private static readonly TimeSpan RenewalLimit = TimeSpan.FromHours(12);

    private (FleetSecrets? Of, IssuedCertificate[] Certificates) _stable = (null, []);

    public IEnumerable<Lapse> Find(Server leader)
    {
        FleetSecrets secrets = world.Fleet.Secrets;
        if (!leader.ReadsSecrets)
        {
            return world.Log.Voters.FirstOrDefault(voter => voter is { IsConnected: true, ReadsSecrets: true }) is { } reader
                ? [new(Invariant.LeaderReadsSecrets, "", HandoverLimit, $"{leader.Name} leads without the key that {reader.Name} has.")]
                : [];
        }

        if (!ReferenceEquals(_stable.Of, secrets))
        {
            string bundle = leader.Process!.Get<SecretStore>().Read(SecretNames.DomainTls) ?? "";
            _stable = (secrets, [.. CertificateBundle.Split(bundle).Select(pem => IssuedCertificate.Parse(pem)!)]);
        }

        return from name in secrets.Secrets.ContainsKey(SecretNames.Acme) ? world.Fleet.NamesInUse(leader.Domain) : []
            where !_stable.Certificates.Any(one => one.Covers(name) && one.NotAfter.ToUnixTimeMilliseconds() >= world.UnixMs)
            select new Lapse(Invariant.CertificateIsRenewed, name, RenewalLimit, $"{name} has no certificate that is valid now.");
    }
}
