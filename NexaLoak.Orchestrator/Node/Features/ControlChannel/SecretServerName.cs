using System.Security.Cryptography;
using System.Text;

namespace NexaLoak.Orchestrator.Features.ControlChannel;

/// <summary>
/// The TLS server name (SNI) of a fleet's own ports. It travels in the clear, so it has the form of an ordinary host name, and no length,
/// prefix or domain that all fleets share.
/// </summary>
internal static class SecretServerName
{
    private const int Letters = 26;

    private static readonly string[] TopLevelDomains = ["com", "net", "org", "io"];

    /// <summary>Derives a name of at least 11 letters, which are 51 bits to guess.</summary>
    /// <param name="authorityName">One of <see cref="LinkAuthority.Names"/>.</param>
    public static string Of(string authorityName)
    {
        byte[] hash = SHA256.HashData(Encoding.ASCII.GetBytes(authorityName));
        string letters = string.Concat(hash.Select(value => (char)('a' + (value % Letters))));
        int host = 3 + (hash[^1] % 5);
        int domain = 8 + (hash[^2] % 7);
        return $"{letters[..host]}.{letters.Substring(host, domain)}.{TopLevelDomains[hash[^3] % TopLevelDomains.Length]}";
    }
}
