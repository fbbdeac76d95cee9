using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using NexaLoak.Orchestrator.Configuration;
using Raft.Transport.Grpc.Security;

namespace NexaLoak.Orchestrator.Recovery;

/// <summary>A fleet's CA, in PEM.</summary>
internal sealed record SavedAuthority(string Certificate, string Key)
{
    /// <summary>The ID of its cluster; <c>null</c> if it is not a fleet's CA, or has expired.</summary>
    public string? Cluster
    {
        get
        {
            using var certificate = X509Certificate2.CreateFromPem(Certificate);
            string? organization = Array.Find(certificate.Subject.Split(", "), part => part.StartsWith("O=", StringComparison.Ordinal));
            return certificate.NotAfter > DateTime.Now ? organization?[2..] : null;
        }
    }

    /// <summary>Exports a CA.</summary>
    public static SavedAuthority Of(ClusterCertificateAuthority authority)
    {
        using ECDsa key = authority.Certificate.GetECDsaPrivateKey()!;
        return new SavedAuthority(authority.Certificate.ExportCertificatePem(), key.ExportPkcs8PrivateKeyPem());
    }

    /// <summary>Whether a directory has the key of a CA.</summary>
    public static bool IsIn(string directory) => File.Exists(Path.Combine(directory, "ca.key"));

    /// <summary>Loads the CA of a directory.</summary>
    /// <exception cref="OperatorException">It has none.</exception>
    public static ClusterCertificateAuthority Load(string directory)
    {
        try
        {
            return ClusterCertificateAuthority.Load(Path.Combine(directory, "ca.crt"), Path.Combine(directory, "ca.key"));
        }
        catch (CertificateException error)
        {
            throw new OperatorException($"{error.Message} Name the directory that has the fleet's ca.crt and ca.key.", error);
        }
    }

    /// <summary>Gives a directory a CA unless it has one: the saved one if that is the cluster's, or else a new one.</summary>
    public static void Provide(string directory, string cluster, SavedAuthority? saved)
    {
        if (IsIn(directory))
        {
            return;
        }

        if (saved?.Cluster != cluster)
        {
            using var created = ClusterCertificateAuthority.Create(cluster, FleetFolder.CertificateValidity);
            saved = Of(created);
        }

        PrivateFile.CreateFolder(directory);
        PrivateFile.Replace(Path.Combine(directory, "ca.crt"), $"{saved.Certificate}\n");
        PrivateFile.Create(Path.Combine(directory, "ca.key"), $"{saved.Key}\n");
    }
}
