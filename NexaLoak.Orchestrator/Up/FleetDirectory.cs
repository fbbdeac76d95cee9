using System.Net;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Recovery;
using Raft.Transport.Grpc.Security;

namespace NexaLoak.Orchestrator.Up;

/// <summary>The fleet's directory on the operator's machine: what <c>nexaloak node init</c> writes, and the records of <c>up</c>.</summary>
internal sealed class FleetDirectory(string location)
{
    /// <summary>The name of the server that founds the fleet.</summary>
    public const string Founder = "n1";

    /// <summary>The full path.</summary>
    public string Location { get; } = Path.TrimEndingDirectorySeparator(Path.GetFullPath(location));

    /// <summary>Whether a node has run with this CA. Installing the founder again would then split the fleet.</summary>
    public bool IsFounded => File.Exists(PathOf("founded"));

    /// <summary>The users that <c>up</c> has added. It never adds one of them again.</summary>
    public IReadOnlyList<string> AddedUsers => ReadList("added-users");

    /// <summary>The names that the fleet profile has ever listed. <c>up</c> never gives one of them to a new server.</summary>
    public IReadOnlyList<string> ServerNames => ReadList("server-names");

    /// <summary>The ID of the last backup that <c>up</c> has begun to install; <c>null</c> for none.</summary>
    public string? LastRestored => ReadList("restored").FirstOrDefault();

    /// <summary>Whether no run of <c>up</c> has finished since then.</summary>
    public bool IsRestoring => File.Exists(PathOf("restoring"));

    /// <summary>The panel of a takeover that is not finished, as <c>inspect.sh</c> prints it; <c>null</c> for none.</summary>
    public string? PendingPanel => ReadList("panel").FirstOrDefault();

    /// <summary>The users that this takeover has imported.</summary>
    public IReadOnlyList<string> PanelUsers => ReadList("panel-users");

    /// <summary>Reads which fleet the directory is for; <c>null</c> if it is missing or empty.</summary>
    /// <exception cref="OperatorException">It holds something else.</exception>
    public FleetIdentity? Read()
    {
        if (!File.Exists(Location) && (!Directory.Exists(Location) || !Directory.EnumerateFileSystemEntries(Location).Any()))
        {
            return null;
        }

        using ClusterCertificateAuthority authority = LoadAuthority();
        string file = PathOf(Founder, FleetFolder.ConfigurationFile);
        NodeSummary? founder = File.Exists(file) ? NodeSummary.Parse(file, TextFile.Decode(File.ReadAllBytes(file))) : null;
        return new FleetIdentity(authority.ClusterId, founder?.Domain, founder?.Address) { VpnPort = founder?.VpnPort };
    }

    /// <summary>Loads the CA with its key.</summary>
    /// <exception cref="OperatorException">The directory has none.</exception>
    public ClusterCertificateAuthority LoadAuthority()
    {
        try
        {
            return ClusterCertificateAuthority.Load(PathOf("ca.crt"), PathOf("ca.key"));
        }
        catch (CertificateException error)
        {
            throw new OperatorException(
                $"{Location} is not the directory of a fleet: {error.Message} Name your fleet's directory, or a new one, with --out.",
                error
            );
        }
    }

    /// <summary>Writes a new fleet's CA and its founder's files, all or nothing. The Cloudflare token is not among them.</summary>
    /// <exception cref="OperatorException">The directory can't be written.</exception>
    public void Create(string domain, string zone, IPAddress founder) =>
        FleetFolder.Write(
            Location,
            new FleetPlan
            {
                Cluster = $"nl-{RandomNumberGenerator.GetHexString(8, lowercase: true)}",
                Nodes = [new PlannedNode(Founder, founder)],
                Zone = zone,
                Domain = domain,
                VpnRun = "child",
            }
        );

    /// <summary>Closes the directory to other users.</summary>
    public void Protect()
    {
        if (!OperatingSystem.IsWindows())
        {
            File.SetUnixFileMode(Location, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        }
    }

    /// <summary>The founder's files, as the step <c>found</c> reads them.</summary>
    /// <param name="token">The Cloudflare token.</param>
    /// <param name="hasAddress">Whether the server's public address is on one of its interfaces.</param>
    /// <param name="ipv6">Its IPv6 address; <c>null</c> for none.</param>
    /// <param name="vpnPort">The VPN port, which may differ from that of an earlier attempt.</param>
    public string FounderFiles(string token, bool hasAddress, IPAddress? ipv6 = null, int vpnPort = FleetPorts.Vpn)
    {
        string[] copied = ["ca.crt", "node.crt", "node.key", "node.revocation"];
        Dictionary<string, byte[]> files = copied.ToDictionary(name => name, name => File.ReadAllBytes(PathOf(Founder, name)));
        JsonObject configuration = JsonObject.Create(ConfigurationSource.Read(PathOf(Founder, FleetFolder.ConfigurationFile)).Root)!;
        SetAddresses(configuration, hasAddress, ipv6);
        configuration["vpn"]!["port"] = vpnPort;
        files[FleetFolder.TokenFile] = Encoding.UTF8.GetBytes($"{token}\n");
        files[FleetFolder.ConfigurationFile] = Encoding.UTF8.GetBytes($"{configuration}\n");
        return Pack(files);
    }

    /// <summary>Adapts the first node's configuration to its server's interfaces.</summary>
    public static void SetAddresses(JsonObject configuration, bool hasAddress, IPAddress? ipv6)
    {
        if (!hasAddress)
        {
            (configuration["raft"] ??= new JsonObject())["listen"] ??= $"{IPAddress.Any}:{FleetPorts.Raft}";
        }

        if (ipv6 is not null)
        {
            configuration["ipv6"] ??= ipv6.ToString();
        }
    }

    /// <summary>Files by their relative paths, as the step <c>found</c> reads them.</summary>
    public static string Pack(Dictionary<string, byte[]> files) =>
        string.Concat(files.Select(file => $"{file.Key} {Convert.ToBase64String(file.Value)}\n")) + "end\n";

    /// <summary>Records that <c>up</c> installs a backup, and the names of its servers.</summary>
    public void MarkRestored(OpenedBackup backup)
    {
        MarkNamed(backup.Fleet.Nodes.Keys);
        PrivateFile.Replace(PathOf("restored"), $"{backup.Id}\n");
        PrivateFile.Replace(PathOf("restoring"), "");
    }

    /// <summary>Records that a restore, if there was one, is complete.</summary>
    public void FinishRestore()
    {
        if (IsRestoring)
        {
            File.Delete(PathOf("restoring"));
        }
    }

    /// <summary>Records that the fleet runs, and deletes the founder's empty token file.</summary>
    public void MarkFounded()
    {
        if (new FileInfo(PathOf(Founder, FleetFolder.TokenFile)) is { Exists: true, Length: 0 } placeholder)
        {
            placeholder.Delete();
        }

        if (!IsFounded)
        {
            PrivateFile.Write(PathOf("founded"), "");
        }
    }

    /// <summary>Records that a takeover begins.</summary>
    public void MarkPanel(string description) => PrivateFile.Replace(PathOf("panel"), $"{description}\n");

    /// <summary>Records the users that it imports.</summary>
    public void MarkPanelUsers(IEnumerable<string> users) => AddToList("panel-users", users);

    /// <summary>Records that no takeover is pending.</summary>
    public void ForgetPanel() => File.Delete(PathOf("panel"));

    /// <summary>Records that <c>up</c> has added a user.</summary>
    public void MarkAdded(string user) => AddToList("added-users", [user]);

    /// <summary>Records the names of servers that have been members.</summary>
    public void MarkNamed(IEnumerable<string> servers) => AddToList("server-names", servers);

    private string[] ReadList(string file) => File.Exists(PathOf(file)) ? File.ReadAllLines(PathOf(file)) : [];

    private void AddToList(string file, IEnumerable<string> names)
    {
        string[] before = ReadList(file);
        if (names.Except(before).ToArray() is [_, ..] added)
        {
            PrivateFile.Replace(PathOf(file), string.Concat(before.Concat(added).Select(name => $"{name}\n")));
        }
    }

    private string PathOf(params string[] parts) => Path.Combine([Location, .. parts]);
}
