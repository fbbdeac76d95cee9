using System.Security.Cryptography;
using System.Text;
using NexaLoak.Orchestrator.Configuration;

namespace NexaLoak.Orchestrator.Features.Vpn;

/// <summary>Lets the VPN service read the domain's certificate and key from a file that is in the machine's memory only.</summary>
internal sealed class CertificateFile(VpnSite site, IDomainCertificate certificate)
{
    private const int NameDigits = 16;

    // Concurrent writers of one file would share its draft.
    private static readonly Lock Gate = new();

    /// <summary>Both in PEM; empty while there is none.</summary>
    public string Content => certificate.Pem;

    /// <summary>Whether an engine configuration names the file of the current certificate.</summary>
    public bool IsUsedBy(string configuration) => configuration.Contains(NameOf(Content), StringComparison.Ordinal);

    /// <summary>Writes the file and names it. Another certificate has another name, so that the service notices.</summary>
    /// <exception cref="OperatorException">There is no certificate, or the file can't be written.</exception>
    public string Provide()
    {
        string content = Content;
        if (content.Length == 0)
        {
            throw new OperatorException(
                "The VPN config uses ${tls}, and the fleet has no certificate for its domain. On a voter, get one with "
                    + "'nexaloak certificate get --agree', or set your own with 'nexaloak secrets set domain-tls --file FILE'.");
        }

        string file = Path.Combine(site.RuntimeDirectory, NameOf(content));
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

    private static string NameOf(string content) =>
        $"tls-{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(content)))[..NameDigits]}.pem";
}
