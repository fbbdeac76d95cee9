using System.Security.Cryptography;
using System.Text;
using NexaLoak.Orchestrator.Configuration;

namespace NexaLoak.Orchestrator.Features.Vpn;

/// <summary>Lets the VPN service read each certificate and its key from a file that is in the machine's memory only.</summary>
internal sealed class CertificateFile(VpnSite site, IDomainCertificate certificate)
{
    private const int NameDigits = 16;

    // Concurrent writers of one file would share its draft.
    private static readonly Lock Gate = new();

    /// <summary>A <see cref="CertificateBundle"/>; empty while there is none.</summary>
    public string Content => certificate.Pem;

    /// <summary>Whether an engine configuration names a file of the current certificates.</summary>
    public bool IsUsedBy(string configuration) => configuration.Contains(PrefixOf(Content), StringComparison.Ordinal);

    /// <summary>Writes all files, and returns the first, for <c>${tls}</c>. <see cref="CertificateList"/> adds the others.</summary>
    /// <exception cref="OperatorException">There is no certificate, or a file can't be written.</exception>
    public string Provide() => WriteAll()[0].File;

    /// <summary>Writes all files, and returns them in the order of <see cref="DomainCertificates.Rank"/>.</summary>
    /// <exception cref="OperatorException">There is no certificate, or a file can't be written.</exception>
    public (string File, string Pem)[] ProvideAll(string mainName)
    {
        (string File, string Pem)[] all = WriteAll();
        return [.. DomainCertificates.Rank([.. all.Select(one => one.Pem)], mainName).Select(index => all[index])];
    }

    /// <summary>Only their paths; none without a certificate.</summary>
    public string[] ProvideFiles(string mainName) => Content.Length == 0 ? [] : [.. ProvideAll(mainName).Select(one => one.File)];

    // Other certificates have other file names, so that the service notices.
    private (string File, string Pem)[] WriteAll()
    {
        string content = Content;
        if (content.Length == 0)
        {
            throw new OperatorException(
                "The VPN config uses ${tls}, and the fleet has no certificate for its domain. On a voter, get one with "
                    + "'nexaloak dns certificate enable --agree', or set your own with 'nexaloak secrets set domain-tls --file FILE'.");
        }

        string prefix = Path.Combine(site.RuntimeDirectory, PrefixOf(content));
        string[] entries = CertificateBundle.Split(content);
        return [.. entries.Select((pem, index) => (Write(index == 0 ? $"{prefix}.pem" : $"{prefix}-{index}.pem", pem), pem))];
    }

    private string Write(string file, string content)
    {
        try
        {
            lock (Gate)
            {
                if (!File.Exists(file))
                {
                    PrivateFile.CreateFolder(site.RuntimeDirectory);
                    PrivateFile.Replace(file, content);
                }
            }

            return file;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new OperatorException(
                $"{file} can't be written: {error.Message} Set runtimeDirectory to a directory on tmpfs that the node's user owns.", error);
        }
    }

    private static string PrefixOf(string content) =>
        $"tls-{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(content)))[..NameDigits]}";
}
