using System.Security.Cryptography;
using System.Text;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Orchestrator.Fleet.Vpn.Rollouts;

namespace NexaLoak.Orchestrator.Features.Vpn;

/// <summary>The admin name's certificate on a voter, and its file for an engine that ends TLS in front of the site. Thread-safe.</summary>
internal sealed class AdminCertificate(VpnSite server, IFleetSecrets? secrets = null)
{
    private const string Prefix = "admin-";
    private const int NameDigits = 16;

    private readonly Lock _gate = new();
    private (string Name, string Pem, bool Covers) _checked = ("", "", false);

    /// <summary>The certificate and its key in PEM; empty without an admin name, or while none is valid for it.</summary>
    public string In(FleetData fleet)
    {
        string name = fleet.Names.Admin;

        // The rollout may have ended since the caller read the state.
        string stored = RevisionSecrets.On(fleet, SecretNames.AdminTls, server.Node);
        string pem = name.Length > 0 && !server.IsExit ? secrets?.Read(stored) ?? secrets?.Read(SecretNames.AdminTls) ?? "" : "";
        lock (_gate)
        {
            if ((_checked.Name, _checked.Pem) != (name, pem))
            {
                _checked = (name, pem, DomainCertificates.Covers(pem, name));
            }

            return _checked.Covers ? pem : "";
        }
    }

    /// <summary>Writes the file and names it; empty for none. Another certificate has another name, so that the engine notices.</summary>
    public string Provide(FleetData fleet)
    {
        if (In(fleet) is not { Length: > 0 } pem)
        {
            return "";
        }

        string digest = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(pem)))[..NameDigits];
        string file = Path.Combine(server.RuntimeDirectory, $"{Prefix}{digest}.pem");
        lock (_gate)
        {
            if (!File.Exists(file))
            {
                PrivateFile.CreateFolder(server.RuntimeDirectory);
                PrivateFile.Replace(file, pem);
            }
        }

        return file;
    }

    /// <summary>Deletes the files, which a former voter must not keep.</summary>
    public void Delete()
    {
        if (Directory.Exists(server.RuntimeDirectory))
        {
            Array.ForEach(Directory.GetFiles(server.RuntimeDirectory, $"{Prefix}*.pem"), File.Delete);
        }
    }
}
