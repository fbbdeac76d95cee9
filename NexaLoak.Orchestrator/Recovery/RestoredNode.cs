using System.Collections.Immutable;
using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using Google.Protobuf;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Features.Secrets;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Orchestrator.Hosting;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Sealing;
using Raft.Core.Log;
using Raft.Core.Membership;
using Raft.Core.Node.Recovery;
using Raft.Storage.Faster;
using Raft.Transport.Grpc.Security;

namespace NexaLoak.Orchestrator.Recovery;

/// <summary>Writes the files of a new server that continues alone with the state of a backup.</summary>
internal sealed class RestoredNode(OpenedBackup backup, ClusterCertificateAuthority authority, string name, IPAddress address)
{
    private const string DataFolder = "data";

    /// <summary>The Cloudflare token; <c>null</c> to keep the backup's.</summary>
    public string? Token { get; init; }

    /// <summary>The highest term that the fleet is known to have reached after the backup.</summary>
    public ulong LaterTerm { get; init; }

    /// <summary>The addresses of the other empty servers that will join.</summary>
    public IReadOnlyList<IPAddress> Joining { get; init; } = [];

    /// <summary>Changes the node's configuration before it is written.</summary>
    public Action<JsonObject>? Configure { get; init; }

    /// <summary>Writes the files into an empty directory, and returns the node's state.</summary>
    /// <exception cref="OperatorException">The CA or the name does not fit, or something can't be written.</exception>
    public async Task<FleetData> WriteAsync(string folder)
    {
        if (authority.ClusterId != backup.Content.Cluster)
        {
            throw new OperatorException(
                $"The CA belongs to {authority.ClusterId}, but the backup to {backup.Content.Cluster}. "
                    + "Specify the right directory with --authority."
            );
        }

        var id = new NodeId(JoinCommands.NextId(backup.Fleet, backup.Fleet.Membership.Voters.Max));
        FleetData restored = StateFor(id);
        if (restored.Nodes.ContainsKey(name))
        {
            throw new OperatorException($"The backup has an exit node named {name}. Give the new server another name with --node.");
        }

        try
        {
            using NodeCertificate issued = authority.IssueNode(id, [address.ToString()], FleetFolder.CertificateValidity);
            string data = Path.Combine(folder, DataFolder);
            PrivateFile.CreateFolder(folder);
            PrivateFile.CreateFolder(data);
            using (SealKey own = SealKey.In(data))
            {
                restored = restored with { Secrets = Reseal(backup.Fleet.Secrets, own) };
            }

            WriteFiles(folder, restored, id, issued);
            NodeConfiguration node = NodeConfigurationReader.Read(Path.Combine(folder, FleetFolder.ConfigurationFile));
            await using FasterRaftStorage storage = FasterRaftStorage.Open(NodeServices.Storage(node));

            // Voters that turn up again are locked out, and their elections don't reach this far.
            ulong term = Math.Max(backup.Content.Term, LaterTerm) + QuorumRecovery.TermGap;
            var last = new LogId(term, backup.Content.State.AppliedIndex + 1);
            var alone = new ClusterConfiguration([id], addresses: [KeyValuePair.Create(id, node.Self.RaftAddress)]);
            await StateSeed.WriteAsync(storage, last, alone, content => SnapshotParts.Write(new FleetView(last.Index, restored), content));
            return restored;
        }
        catch (CertificateException error)
        {
            throw new OperatorException($"{error.Message} A restore does that once you have renamed the CA's directory.", error);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new OperatorException(
                $"{folder} can't be written: {error.Message} Specify another directory with --out, or correct the permissions.",
                error
            );
        }
    }

    private FleetData StateFor(NodeId id)
    {
        long now = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
        FleetData fleet = Restoration.Of(backup.Fleet, id.Value, now);

        // An exit node whose address now belongs to an empty server was reinstalled.
        foreach (FleetNode node in Joining.Append(address).Select(one => fleet.NodeByAddress(one.ToString())).OfType<FleetNode>())
        {
            FleetData due = fleet with { Nodes = fleet.Nodes.SetItem(node.Name, node with { RemovalDueUnixMs = 1 }) };
            fleet = LeaveCommands.Forget(due, new ForgetNode { Name = node.Name }, new CommandOrigin(id.Value, 1, now)).Fleet;
        }

        // The certificates and revocations of another CA mean nothing to this one.
        FleetMembership none = FleetMembership.None;
        return backup.HasOtherAuthority(authority.Certificate)
            ? fleet with { Membership = fleet.Membership with { Admissions = none.Admissions, Revocations = none.Revocations } }
            : fleet;
    }

    private void WriteFiles(string folder, FleetData fleet, NodeId id, NodeCertificate issued)
    {
        issued.Save(Path.Combine(folder, "node.crt"), Path.Combine(folder, "node.key"));
        File.WriteAllText(Path.Combine(folder, "node.revocation"), authority.Revoke(issued.Certificate));
        File.WriteAllText(Path.Combine(folder, "ca.crt"), authority.Certificate.ExportCertificatePem() + "\n");
        PrivateFile.Replace(Path.Combine(folder, DataFolder, "revoked.pem"), string.Join('\n', fleet.Membership.Revocations));

        JsonObject configuration = JoinedFolder.Configuration(new JoinedServer
        {
            Name = name, RaftId = id.Value, Address = address, Shared = backup.Configuration,
            Authority = "", Key = "", DataDirectory = DataFolder, HasAddress = true,
        });
        configuration["tls"]!["certificate"] = "node.crt";
        JsonNode self = configuration["members"]!.AsArray()[^1]!.DeepClone();
        self.AsObject().Remove("joined");
        configuration["members"] = new JsonArray(self);
        if (!fleet.Secrets.Secrets.ContainsKey(SecretNames.Cloudflare))
        {
            configuration["dns"]!["tokenFile"] = FleetFolder.TokenFile;
            PrivateFile.Replace(Path.Combine(folder, FleetFolder.TokenFile), Token is null ? "" : Token + "\n");
        }

        Configure?.Invoke(configuration);
        File.WriteAllText(Path.Combine(folder, FleetFolder.ConfigurationFile), configuration.ToJsonString(ReadableJson.Options) + "\n");
    }

    // The old state key decrypts nothing that is set from now on.
    private FleetSecrets Reseal(FleetSecrets secrets, SealKey own)
    {
        if (backup.Content.KeyBox.IsEmpty)
        {
            return FleetSecrets.None;
        }

        string cluster = backup.Content.Cluster;
        var next = StateKey.Create(secrets.KeyNumber + 1);
        var box = new KeyBox(ByteString.CopyFrom(own.Public), ByteString.CopyFrom(next.BoxFor(own.Public, cluster, name)));
        return new FleetSecrets
        {
            Version = secrets.Version + 1,
            KeyNumber = next.Number,
            Boxes = FleetSecrets.None.Boxes.Add(name, box),
            Secrets = secrets.Secrets.ToImmutableSortedDictionary(
                secret => secret.Key,
                secret => secret.Value with
                {
                    Sealed = ByteString.CopyFrom(next.Seal(Content(secret.Key), cluster, secret.Key)),
                    Values = secret is { Key: SecretNames.Cloudflare, Value.Values: not null } && Token is not null
                        ? SecretFingerprints.Of(secret.Key, Token)
                        : secret.Value.Values,
                },
                StringComparer.Ordinal),
        };

        byte[] Content(string secret) =>
            secret == SecretNames.Cloudflare && Token is not null ? Encoding.UTF8.GetBytes(Token) : backup.Secret(secret)!;
    }
}
