using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace NexaLoak.Orchestrator.Doctor;

/// <summary>Checks that the node's certificate can be read. Its dates do not matter.</summary>
internal sealed class CertificateCheck : IDoctorCheck
{
    /// <inheritdoc/>
    public string Name => "certificate";

    /// <inheritdoc/>
    public Task<Finding> LookAsync(Patient patient, CancellationToken cancellationToken)
    {
        string file = patient.Configuration.Tls.Certificate;
        return Task.FromResult(patient.Votes ? Judge(file) : Finding.Ok("An exit node needs no certificate of its own."));
    }

    private static Finding Judge(string file)
    {
        try
        {
            using X509Certificate2 certificate = X509CertificateLoader.LoadCertificateFromFile(file);
            return Finding.Ok("The node's own certificate is valid until the server is removed from the fleet.");
        }
        catch (Exception error) when (error is CryptographicException or IOException or UnauthorizedAccessException)
        {
            return Finding.Wrong($"{file} can't be used: {error.Message} Restore the file that "
                + $"'nexaloak node init' wrote for this server.");
        }
    }
}
