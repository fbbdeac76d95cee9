using System.Net;
using System.Security.Cryptography;
using System.Text;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Bans.Connections;
using NexaLoak.Orchestrator.Features.Edge;
using NexaLoak.Orchestrator.Features.Health;
using NexaLoak.Orchestrator.Features.Membership.Voting;
using NexaLoak.Orchestrator.Features.Mesh;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Providers.Dns.Cloudflare;
using Raft.Core.Membership;
using Raft.Core.Node.Snapshots;

namespace NexaLoak.Orchestrator.Hosting;

/// <summary>Reads a node's configuration file and checks it as a whole.</summary>
internal static class NodeConfigurationReader
{
    private const int MostMembers = 9;

    /// <summary>Reads <paramref name="file"/>, and applies the present address of a node that has run here.</summary>
    /// <exception cref="OperatorException">It can't be used; the message says where and why.</exception>
    public static NodeConfiguration Read(string file)
    {
        NodeConfiguration written = ReadAsWritten(file);
        return new AddressFile(written.DataDirectory).Read() is null ? written : written.Located(new LocalAddresses());
    }

    /// <summary>Reads only <paramref name="file"/>.</summary>
    /// <exception cref="OperatorException">It can't be used; the message says where and why.</exception>
    public static NodeConfiguration ReadAsWritten(string file)
    {
        ConfigurationSource source = ConfigurationSource.Read(file);
        var root = new SettingsSection(source, source.Root, "$");
        string cluster = ReadIdentifier(root, "cluster");
        string node = ReadIdentifier(root, "node");
        IReadOnlyList<MemberConfiguration> members = ReadMembers(root);
        MemberConfiguration self = members.FirstOrDefault(member => member.Name == node)
            ?? throw root.Error(
                "node",
                $"'{node}' is not among the members ({string.Join(", ", members.Select(member => member.Name))}). Name one of them.");
        SettingsSection api = root.Section("api");
        SettingsSection detection = root.Section("detection", optional: true);
        string dataDirectory = root.PathOf("dataDirectory");
        var configuration = new NodeConfiguration
        {
            File = source.File,
            LogLevel = LogLevels.Read(root),
            Cluster = cluster,
            Self = self,
            Members = members,
            Address = root.Address("address"),
            Ipv6 = root.Ipv6("ipv6"),
            Country = root.Text("country", fallback: "").Trim(),
            Provider = root.Text("provider", fallback: "").Trim(),
            DataDirectory = dataDirectory,
            RuntimeDirectory = root.Text("runtimeDirectory", "").Length > 0 ? root.PathOf("runtimeDirectory") : UsualRuntimeDirectory(dataDirectory),
            Voting = VotingOptions.Read(root.Section("voting", optional: true)),
            BootstrapsExitsWithoutQuorum = root.Flag("bootstrapExitsWithoutQuorum", fallback: false),
            Shared = SharedSettings.Of(source.Root),
            ApiName = api.Text("name", fallback: ""),
            ApiTls = api.Has("certificate") || api.Has("key") ? new ApiTls(api.ExistingFile("certificate"), api.ExistingFile("key")) : null,
            IsApiOpen = api.Flag("open", fallback: true),
            Api = ReadApi(api),
            Vpn = VpnSettings.Read(root.Section("vpn")),
            Edge = EdgeSettings.Read(root),
            Connections = ConnectionSettings.Read(root.Section("connections", optional: true)),
            Mesh = OwnMeshSettings.Read(root.Section("mesh", optional: true)),
            Raft = ReadRaft(root.Section("raft", optional: true), self),
            Tls = ReadTls(root.Section("tls"), self),
            Dns = CloudflareSettings.Read(root.Section("dns")),
            Detection = HealthOptions.Read(detection),
        };
        root.Close();
        return HeartbeatMargin.IsHopeless(configuration)
            ? throw detection.Error("contactTimeoutMs", HeartbeatMargin.Complaint(configuration)!)
            : configuration;
    }

    // systemd makes the first one for the unit. Without it, several nodes may run on a machine.
    private static string UsualRuntimeDirectory(string dataDirectory)
    {
        const string OfUnit = "/run/nexaloak";
        const int NameDigits = 16;
        return Directory.Exists(OfUnit) ? OfUnit
            : $"/dev/shm/nexaloak-{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(dataDirectory)))[..NameDigits]}";
    }

    private static string ReadIdentifier(SettingsSection section, string key)
    {
        string text = section.Text(key).Trim();
        return Identifier.IsValid(text) ? text : throw section.Error(key, $"'{text}' is not a valid name. {Identifier.Rule}");
    }

    private static List<MemberConfiguration> ReadMembers(SettingsSection root)
    {
        IReadOnlyList<SettingsSection> sections = root.Sections("members");
        if (sections.Count is < 1 or > MostMembers + 1)
        {
            throw root.Error(
                "members", $"a fleet starts with 1 to {MostMembers} members, not {sections.Count}. List each once; "
                    + "the others join later, with 'nexaloak node join'.");
        }

        var members = new List<MemberConfiguration>(sections.Count);
        foreach (SettingsSection section in sections)
        {
            var member = new MemberConfiguration(
                ReadIdentifier(section, "name"), new NodeId((ulong)section.Number("id", 1, int.MaxValue)), section.EndPoint("raft"))
            {
                Fleet = section.Text("fleet", "").Length > 0 ? section.EndPoint("fleet") : null,
                IsJoined = section.Flag("joined", fallback: false),
            };
            section.Close();
            if (members.Find(other => other.Name == member.Name || other.Id == member.Id || other.Raft.Equals(member.Raft)) is { } twin)
            {
                string key = twin.Name == member.Name ? "name" : twin.Id == member.Id ? "id" : "raft";
                throw section.Error(key, $"member '{twin.Name}' has the same {key}. Give each member its own.");
            }

            members.Add(member);
        }

        return members.Count(member => !member.IsJoined) <= MostMembers
            ? members
            : throw root.Error("members",
                $"a fleet starts with at most {MostMembers} members. The others join later, with 'nexaloak node join'.");
    }

    private static IPEndPoint ReadApi(SettingsSection section)
    {
        IPEndPoint listen = section.EndPoint("listen");
        section.Close();
        return listen;
    }

    private static RaftConfiguration ReadRaft(SettingsSection section, MemberConfiguration self)
    {
        var raft = new RaftConfiguration(
            section.EndPoint("listen", fallback: self.Raft),
            section.Milliseconds("tickMs", 10, 1_000, fallback: TimeSpan.FromMilliseconds(100)),
            section.Number("electionTicks", 3, 100, fallback: 10),
            section.Number("heartbeatTicks", 1, 50, fallback: 1),
            new SnapshotPolicy
            {
                Entries = (ulong)section.Number("snapshotEntries", 1, 1_000_000, fallback: 10_000),
                Bytes = section.Number("snapshotBytes", 4 << 10, 1 << 30, fallback: 16 << 20),
            });
        section.Close();
        return raft.HeartbeatTicks * 2 < raft.ElectionTicks
            ? raft
            : throw section.Error(
                "heartbeatTicks",
                $"{raft.HeartbeatTicks} is too many for {raft.ElectionTicks} election ticks. Use at most half of the election ticks.");
    }

    private static TlsConfiguration ReadTls(SettingsSection section, MemberConfiguration self)
    {
        // A server that joined gets its certificate once it is to vote.
        var tls = new TlsConfiguration(
            section.ExistingFile("authority"),
            self.IsJoined ? section.PathOf("certificate") : section.ExistingFile("certificate"),
            section.ExistingFile("key"));
        section.Close();
        return tls;
    }
}
