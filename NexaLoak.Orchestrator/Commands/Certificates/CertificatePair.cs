using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features;

namespace NexaLoak.Orchestrator.Commands.Certificates;

/// <summary>The files of a certificate and its private key on this machine.</summary>
/// <param name="ChainFile">The absolute path of the chain.</param>
/// <param name="KeyFile">That of the key, which may be the same.</param>
/// <param name="Chain">The chain.</param>
/// <param name="Key">The key.</param>
internal sealed record CertificatePair(string ChainFile, string KeyFile, CertificateChain Chain, string Key)
{
    /// <summary>Where certbot keeps certificates, where the guides of 3x-ui and Marzban put them, and where acme.sh keeps them.</summary>
    public static readonly string[] UsualDirectories = ["/etc/letsencrypt/live", "/root/cert", "/var/lib/marzban/certs", "/root/.acme.sh"];

    /// <summary>Reads two files. Without the second, the first holds both.</summary>
    /// <exception cref="OperatorException">They cannot be read, or do not belong together.</exception>
    public static CertificatePair Read(string chainFile, string? keyFile)
    {
        if (chainFile.Length == 0 || keyFile is "")
        {
            throw new OperatorException("A file name is empty. Name the certificate's full chain, and then its key.");
        }

        (chainFile, keyFile) = (Path.GetFullPath(chainFile), Path.GetFullPath(keyFile ?? chainFile));
        return TryRead(chainFile, keyFile)
            ?? throw new OperatorException(
                CertificateChain.Parse(CertificateChain.ReadFile(chainFile)) is null
                    ? $"{chainFile} cannot be read, or holds no certificate. Name the full chain in PEM, and run the command as root."
                    : $"{keyFile} cannot be read, or does not hold the key of {chainFile}. Name its unencrypted key in PEM."
            );
    }

    /// <summary>For each served certificate, the newest pair for its names that lies in one of the directories or directly below.</summary>
    public static CertificatePair[] Find(IEnumerable<OtherCertificateResponse> served, IEnumerable<string> directories)
    {
        CertificatePair[] all =
        [
            .. from top in directories
            where Directory.Exists(top)
            from directory in Directory.GetDirectories(top, "*", new EnumerationOptions()).Order(StringComparer.Ordinal).Prepend(top)
            let files = Directory.GetFiles(directory, "*", new EnumerationOptions()).Order(StringComparer.Ordinal).ToArray()
            let keys = Array.FindAll(files, file => CertificateBundle.CountKeys(CertificateChain.ReadFile(file)) > 0)
            from chain in files
            from key in keys
            let pair = TryRead(chain, key)
            where pair is { Chain.IsSelfSigned: false }
            select pair,
        ];

        // A file with only the server's own certificate lacks the intermediates that apps need.
        return
        [
            .. served
                .Where(one => one is { InConfig: true, SelfSigned: false })
                .SelectMany(one =>
                    all.Where(pair => pair.Chain.Covers(one.Names))
                        .OrderByDescending(pair => (pair.Chain.NotAfter, pair.Chain.Pem.Length))
                        .Take(1)
                )
                .DistinctBy(pair => pair.ChainFile),
        ];
    }

    /// <summary>The request that imports it.</summary>
    public ImportCertificateRequest ToRequest(bool isFollowed) => new(Chain.Pem, Key, isFollowed ? ChainFile : null);

    private static CertificatePair? TryRead(string chainFile, string keyFile) =>
        CertificateChain.ReadFile(keyFile) is var key && CertificateChain.Parse(CertificateChain.ReadFile(chainFile), key) is { } chain
            ? new CertificatePair(chainFile, keyFile, chain, key)
            : null;
}
