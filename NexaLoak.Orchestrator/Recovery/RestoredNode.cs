using System.Collections.Immutable;
using System.Net;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Google.Protobuf;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Features.Backups;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership;
using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Orchestrator.Hosting;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Sealing;
using Raft.Core.Log;
using Raft.Core.Membership;
using Raft.Core.Node.Recovery;
using Raft.Storage.Faster;
using Raft.Transport.Grpc.Security;

namespace NexaLoak.Orchestrator.Commands;

/// <summary>A fleet in a backup, on its operator's machine, which has all keys.</summary>
/// <param name="file">The backup.</param>
/// <param name="keyFile">The key that opens it.</param>
/// <param name="authorityFolder">Folder of the cluster's authority.</param>
internal sealed class SavedFleet(string file, string keyFile, string authorityFolder)
{
    private const string DataFolder = "data";

    /// <summary>Opens a backup.</summary>
    /// <exception cref="OperatorException">It can't be opened.</exception>
    public static FleetBackup Read(string file, string keyFile)
    {
        using ECDiffieHellman key = ReadKey(keyFile);
        return Open(file, key);
    }

    /// <summary>Writes the files of a server that goes on alone with the fleet's state.</summary>
    /// <returns>What to do next.</returns>
    /// <exception cref="OperatorException">A key does not fit, or something can't be written.</exception>
    public async Task<string> RestoreAsync(string name, IPAddress address, string folder, string? token)
    {
        if (Directory.Exists(folder) && Directory.EnumerateFileSystemEntries(folder).Any())
        {
            throw new OperatorException($"{folder} already exists and is not empty. Specify a new directory with --out.");
        }

        using ECDiffieHellman key = ReadKey(keyFile);
        FleetBackup backup = Open(file, key);
        using ClusterCertificateAuthority authority = LoadAuthority(backup.Cluster);
        FleetData fleet = FleetSnapshotCodec.Decode(backup.State).Fleet;
        var id = new NodeId(JoinCommands.NextId(fleet, fleet.Membership.Voters.IsEmpty ? 0 : fleet.Membership.Voters.Max));
        FleetData restored = Restoration.Of(fleet, id.Value, DateTimeOffset.UtcNow.ToUnixTimeMilliseconds());
        if (restored.Nodes.ContainsKey(name))
        {
            throw new OperatorException($"The backup has an exit node named {name}. Give the new server another name with --node.");
        }

        try
        {
            string data = Path.Combine(folder, DataFolder);
            PrivateFile.CreateFolder(folder);
            PrivateFile.CreateFolder(data);
            using (SealKey own = SealKey.In(data))
            {
                restored = restored with { Secrets = Reseal(fleet.Secrets, backup, key, name, own, token) };
            }

            WriteFiles(folder, backup, authority, restored, id, name, address);
            if (!restored.Secrets.Secrets.ContainsKey(SecretNames.Cloudflare))
            {
                PrivateFile.Replace(Path.Combine(folder, FleetFolder.TokenFile), token is null ? "" : token + "\n");
            }

            NodeConfiguration node = NodeConfigurationReader.Read(Path.Combine(folder, FleetFolder.ConfigurationFile));
            await using (FasterRaftStorage storage = FasterRaftStorage.Open(NodeServices.Storage(node)))
            {
                // Voters that turn up again are locked out, and their elections don't reach this far.
                var last = new LogId(backup.Term + QuorumRecovery.TermGap, backup.State.AppliedIndex + 1);
                var alone = new ClusterConfiguration([id], addresses: [KeyValuePair.Create(id, node.Self.RaftAddress)]);
                await StateSeed.WriteAsync(storage, last, alone, content => SnapshotParts.Write(new FleetView(last.Index, restored), content));
            }
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new OperatorException(
                $"{folder} can't be written: {error.Message} Specify another directory with --out, or correct the permissions.",
                error
            );
        }

        string others = restored.Membership.Unconfirmed.IsEmpty
            ? ""
            : "\n  3. The exit nodes reconnect within minutes. Remove those that are no longer yours, "
                + $"then run 'nexaloak confirm' there: {string.Join(", ", restored.Membership.Unconfirmed)}.";
        string missing = token is not null || restored.Secrets.Secrets.ContainsKey(SecretNames.Cloudflare)
            ? ""
            : $"  First put a Cloudflare API token into {Path.Combine(folder, FleetFolder.TokenFile)}: the backup has none.\n";
        return $"{folder} contains {name}, restored from the backup of {Fleet.Monitoring.Summary.Words.Moment(backup.TimeUnixMs)}. "
            + "All former voters are locked out.\n"
            + "Users are as in the backup: repeat later removals, renewals of leaked links and --off edits.\nNext:\n"
            + $"{missing}  1. With the Debian package and the VPN engine on the server, install the directory:\n"
            + $"{InstallCommand.Steps(folder, name, address)}\n"
            + $"     Without the package, run in that directory: nexaloak serve --config {FleetFolder.ConfigurationFile}\n"
            + $"  2. Delete the directory here: it contains the fleet's secrets.{others}";
    }

    private static void WriteFiles(string folder, FleetBackup backup, ClusterCertificateAuthority authority, FleetData fleet, NodeId id, string name, IPAddress address)
    {
        using NodeCertificate issued = authority.IssueNode(id, [address.ToString()], FleetFolder.CertificateValidity);
        issued.Save(Path.Combine(folder, "node.crt"), Path.Combine(folder, "node.key"));
        File.WriteAllText(Path.Combine(folder, "node.revocation"), authority.Revoke(issued.Certificate));
        File.WriteAllText(Path.Combine(folder, "ca.crt"), authority.Certificate.ExportCertificatePem() + "\n");
        PrivateFile.Replace(Path.Combine(folder, DataFolder, "revoked.pem"), string.Join('\n', fleet.Membership.Revocations));

        JsonObject configuration = JoinedFolder.Configuration(new JoinedServer
        {
            Name = name, RaftId = id.Value, Address = address, Shared = JsonNode.Parse(backup.Configuration)!.AsObject(),
            Authority = "", Key = "", DataDirectory = DataFolder, HasAddress = true,
        });
        configuration["tls"]!["certificate"] = "node.crt";
        JsonNode self = configuration["members"]!.AsArray()[^1]!.DeepClone();
        self.AsObject().Remove("joined");
        configuration["members"] = new JsonArray(self);
        if (!fleet.Secrets.Secrets.ContainsKey(SecretNames.Cloudflare))
        {
            configuration["dns"]!["tokenFile"] = FleetFolder.TokenFile;
        }

        File.WriteAllText(Path.Combine(folder, FleetFolder.ConfigurationFile), configuration.ToJsonString(ReadableJson.Options) + "\n");
    }

    // Whoever had the old state key can read nothing that is set from now on.
    private static FleetSecrets Reseal(
        FleetSecrets secrets, FleetBackup backup, ECDiffieHellman key, string name, SealKey own, string? token)
    {
        if (backup.KeyBox.IsEmpty)
        {
            return FleetSecrets.None;
        }

        var old = StateKey.Open(secrets.KeyNumber, backup.KeyBox.Span, key, backup.Cluster, BackupMaker.Recipient);
        var next = StateKey.Create(secrets.KeyNumber + 1);
        return new FleetSecrets
        {
            Version = secrets.Version + 1,
            KeyNumber = next.Number,
            Boxes = FleetSecrets.None.Boxes.Add(name, new KeyBox(ByteString.CopyFrom(own.Public), ByteString.CopyFrom(next.BoxFor(own.Public, backup.Cluster, name)))),
            Secrets = secrets.Secrets.ToImmutableSortedDictionary(
                secret => secret.Key,
                secret => secret.Value with { Sealed = ByteString.CopyFrom(next.Seal(Content(secret.Key), backup.Cluster, secret.Key)) },
                StringComparer.Ordinal),
        };

        byte[] Content(string secret) => secret == SecretNames.Cloudflare && token is not null
            ? Encoding.UTF8.GetBytes(token)
            : old.Unseal(secrets.Secrets[secret].Sealed.Span, backup.Cluster, secret);
    }

    private static ECDiffieHellman ReadKey(string keyFile)
    {
        var key = ECDiffieHellman.Create(ECCurve.NamedCurves.nistP256);
        try
        {
            key.ImportFromPem(File.ReadAllText(keyFile));
            return key;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or ArgumentException or CryptographicException)
        {
            key.Dispose();
            throw new OperatorException(
                $"{keyFile} can't be used: {error.Message} Specify the file from 'nexaloak snapshot key' with --key.",
                error
            );
        }
    }

    private static FleetBackup Open(string file, ECDiffieHellman key)
    {
        try
        {
            return FleetBackup.Parser.ParseFrom(BackupFile.Open(File.ReadAllBytes(file), key));
        }
        catch (Exception error) when (error is CryptographicException or InvalidProtocolBufferException)
        {
            throw new OperatorException($"{file} can't be opened: it is damaged, truncated, not a backup, or encrypted for another key. "
                + "Check the file and --key.", error);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new OperatorException($"{file} can't be read: {error.Message} Check the path and its permissions.", error);
        }
    }

    private ClusterCertificateAuthority LoadAuthority(string cluster)
    {
        try
        {
            var authority = ClusterCertificateAuthority.Load(Path.Combine(authorityFolder, "ca.crt"), Path.Combine(authorityFolder, "ca.key"));
            if (authority.ClusterId == cluster)
            {
                return authority;
            }

            using (authority)
            {
                throw new OperatorException($"The CA in {authorityFolder} belongs to {authority.ClusterId}, but the backup to {cluster}. "
                    + "Specify the right directory with --authority.");
            }
        }
        catch (CertificateException error)
        {
            throw new OperatorException(
                $"{error.Message} Run the command in the directory that has ca.key, or specify it with --authority.",
                error
            );
        }
    }
}
