using NexaLoak.Orchestrator.Providers.Certificates;

namespace NexaLoak.Tests.Orchestrator.Certificates;

/// <summary>Adds a rule of Let's Encrypt that pebble lacks: no order may list a name beside a wildcard that covers it.</summary>
internal sealed class StrictAuthority(ICertificateAuthority inner) : ICertificateAuthority
{
    public static void Check(CertificateOrder order)
    {
        if (order.Names.FirstOrDefault(name => name[0] != '*' && order.Names.Contains($"*.{name.Split('.', 2)[1]}")) is { } covered)
        {
            throw new CertificateAuthorityException($"{covered} is redundant with a wildcard in the same request.") { Status = 400 };
        }
    }

    public Task<string> IssueAsync(
        CertificateOrder order,
        Func<string, IReadOnlyCollection<string>, Task> prove,
        CancellationToken cancellationToken
    )
    {
        Check(order);
        return inner.IssueAsync(order, prove, cancellationToken);
    }

    public Task<RenewalWindow?> GetRenewalWindowAsync(Uri authority, string certificateId, CancellationToken cancellationToken) =>
        inner.GetRenewalWindowAsync(authority, certificateId, cancellationToken);
}
