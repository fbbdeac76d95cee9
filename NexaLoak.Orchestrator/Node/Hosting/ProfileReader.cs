using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Google.Protobuf;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.ControlChannel;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Sealing;

namespace NexaLoak.Orchestrator.Hosting;

/// <summary>Makes what a server tells the fleet of itself out of its configuration and files.</summary>
internal sealed class ProfileReader(NodeConfiguration configuration, bool votes, SealKey sealKey, InstallFolder installs, FleetState state)
{
    private readonly ServerProfile _steady = new()
    {
        Country = configuration.Country,
        Provider = configuration.Provider,
        SealKey = ByteString.CopyFrom(sealKey.Public),
        Version = ServerVersion.Own,
        Architecture = RuntimeInformation.ProcessArchitecture switch
        {
            System.Runtime.InteropServices.Architecture.X64 => "amd64",
            var other => other.ToString().ToLowerInvariant(),
        },
    };

    private string _seen = "";
    private ServerProfile? _profile;

    /// <summary>
    /// The profile as of now: an operator may put another certificate in place of the present one at any time, and a package counts as installed once the version in it has
    /// passed its trial.
    /// </summary>
    public ServerProfile Read() => ReadIdentity() with { Package = installs.Confirmed, FleetAddress = votes ? FleetAddress() : "" };

    // A port on the public address is where the fleet has verified the server, even while the node reports another address.
    private string FleetAddress() =>
        configuration.Self.Fleet is not { } port ? ""
        : port.Address.Equals(configuration.Address) && state.View.Fleet.Nodes.TryGetValue(configuration.Self.Name, out FleetNode? self)
            ? $"{self.Address}:{port.Port}"
        : port.ToString();

    private ServerProfile ReadIdentity()
    {
        if (!votes)
        {
            return _profile ??= _steady with { Key = KeyOf(configuration.Tls.Key) };
        }

        string certificate = File.ReadAllText(configuration.Tls.Certificate);
        if (_profile is null || certificate != _seen)
        {
            _seen = certificate;
            _profile = Describe(certificate) ?? _profile;
        }

        return _profile ?? _steady;
    }

    // Half of a change is looked at again when it is whole.
    private ServerProfile? Describe(string pem)
    {
        try
        {
            using var certificate = X509Certificate2.CreateFromPem(pem);
            string revocation = Path.ChangeExtension(configuration.Tls.Certificate, ".revocation");
            return _steady with
            {
                Key = LinkKey.Of(certificate),
                CertificateExpiresUnixMs = new DateTimeOffset(certificate.NotAfter).ToUnixTimeMilliseconds(),
                Certificate = certificate.ExportCertificatePem(),
                Revocation = File.Exists(revocation) ? File.ReadAllText(revocation) : "",
            };
        }
        catch (CryptographicException)
        {
            return null;
        }
    }

    private static ByteString KeyOf(string file)
    {
        using X509Certificate2 own = LinkKey.Read(file);
        return LinkKey.Of(own);
    }
}
