namespace NexaLoak.Orchestrator.Providers.Certificates;

/// <summary>Makes certificates that everybody trusts.</summary>
internal interface ICertificateAuthority
{
    /// <summary>Has one made.</summary>
    /// <param name="order">What for, and for whom.</param>
    /// <param name="prove">Shows texts at names, which proves that they are the caller's.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <returns>The certificate with those that it rests on, in PEM.</returns>
    /// <exception cref="CertificateAuthorityException">The authority refuses, or can't be reached.</exception>
    Task<string> IssueAsync(CertificateOrder order, Func<string, IReadOnlyCollection<string>, Task> prove, CancellationToken cancellationToken);
}
