using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace NexaLoak.Orchestrator.Features.Bans.Page;

/// <summary>Where the servers have the observers' page.</summary>
/// <param name="Name">The service's domain.</param>
/// <param name="Path">The page's path, without the slash.</param>
/// <param name="IsTls">Whether the servers speak TLS.</param>
/// <param name="Pin">SHA-256 of the domain's public key; empty for a certificate that an authority has signed.</param>
internal sealed record PageAddress(string Name, string Path, bool IsTls, byte[] Pin)
{
    /// <summary>A name that no censor blocks, for comparison with the fleet's.</summary>
    public const string OtherName = "www.example.com";

    /// <summary>The Authorization header to send; empty for none.</summary>
    public string Authorization { get; init; } = "";

    /// <summary>More names of the fleet. Under <see cref="OtherName"/>, a server shows the certificate of its current main name.</summary>
    public IReadOnlyList<string> Aliases { get; init; } = [];

    /// <summary>Whether whoever shows a certificate is a server of the fleet.</summary>
    public bool Trusts(X509Certificate? certificate, SslPolicyErrors errors) =>
        (errors is SslPolicyErrors.None or SslPolicyErrors.RemoteCertificateNameMismatch
            && certificate is X509Certificate2 signed && Aliases.Append(Name).Any(name => signed.MatchesHostname(name)))
        || (Pin.Length > 0 && certificate is X509Certificate2 shown && SHA256.HashData(shown.PublicKey.ExportSubjectPublicKeyInfo()).AsSpan().SequenceEqual(Pin));
}
