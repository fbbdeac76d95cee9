using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using Google.Protobuf;
using NexaLoak.Orchestrator.Features.Backups;
using NexaLoak.Orchestrator.Features.ControlChannel;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Secrets.Exposure;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Sealing;

namespace NexaLoak.Orchestrator.Recovery;

/// <summary>A decrypted backup, on the operator's machine.</summary>
internal sealed class OpenedBackup
{
    private readonly StateKey? _stateKey;

    private OpenedBackup(FleetBackup content, ECDiffieHellman key)
    {
        Content = content;
        Fleet = FleetSnapshotCodec.Decode(content.State).Fleet;
        _stateKey = content.KeyBox.IsEmpty
            ? null
            : StateKey.Open(Fleet.Secrets.KeyNumber, content.KeyBox.Span, key, content.Cluster, BackupMaker.Recipient);
    }

    /// <summary>The file's message.</summary>
    public FleetBackup Content { get; }

    /// <summary>The state in it.</summary>
    public FleetData Fleet { get; }

    /// <summary>Tells it from the fleet's other backups.</summary>
    public string Id => FormattableString.Invariant($"{Content.Node} {Content.TimeUnixMs}");

    /// <summary>For messages: "the backup of" and its time.</summary>
    public string Title => $"the backup of {Words.Moment(Content.TimeUnixMs)}";

    /// <summary>The fleet's names, the main one first.</summary>
    public string[] Names => [.. Fleet.CommonNames.Prepend(Fleet.MainName((string)Configuration["dns"]!["domain"]!)).Distinct()];

    /// <summary>The names of its servers, and of those that have left or were compromised.</summary>
    public string[] ServerNames => [.. Fleet.Nodes.Keys, .. Leaks.FormerServers(Fleet)];

    /// <summary>A copy of the settings that all servers had in common.</summary>
    public JsonObject Configuration => JsonNode.Parse(Content.Configuration)!.AsObject();

    /// <summary>Opens a file with whichever key fits.</summary>
    /// <param name="file">The backup.</param>
    /// <param name="keys">The keys.</param>
    /// <param name="keyOption">The option that names them, for messages.</param>
    /// <exception cref="OperatorException">It can't be opened.</exception>
    public static OpenedBackup Read(string file, RecoveryFile keys, string keyOption)
    {
        try
        {
            byte[] content = File.ReadAllBytes(file);
            if (!Box.IsBeginning(content))
            {
                throw new OperatorException($"{file} is not a backup. Name a file from 'nexaloak backup save', copied unchanged.");
            }

            using ECDiffieHellman key = FindKey(content, keys)
                ?? throw new OperatorException(
                    $"{file} is encrypted for another key, or damaged. With {keyOption}, name the fleet's newest recovery file, "
                        + "or the key from 'nexaloak backup key' that was set when the backup was made."
                );
            return new OpenedBackup(FleetBackup.Parser.ParseFrom(BackupFile.Open(content, key)), key);
        }
        catch (Exception error) when (error is CryptographicException or InvalidProtocolBufferException)
        {
            throw new OperatorException($"{file} is truncated or damaged. Copy it again, or use another backup.", error);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new OperatorException($"{file} can't be read: {error.Message} Check the path and its permissions.", error);
        }
    }

    /// <summary>The key for which a backup is encrypted; <c>null</c> if it is none of these.</summary>
    public static ECDiffieHellman? FindKey(byte[] content, RecoveryFile keys)
    {
        foreach (string pem in keys.BackupKeys)
        {
            var key = ECDiffieHellman.Create();
            key.ImportFromPem(pem);
            if (BackupFile.IsFor(content, key))
            {
                return key;
            }

            key.Dispose();
        }

        return null;
    }

    /// <summary>Whether it has a later state than another backup. Within a fleet the log decides, because a clock may be wrong.</summary>
    public bool IsNewerThan(OpenedBackup other) =>
        Content.Cluster == other.Content.Cluster
            ? (Content.Term, Content.State.AppliedIndex).CompareTo((other.Content.Term, other.Content.State.AppliedIndex)) > 0
            : Content.TimeUnixMs > other.Content.TimeUnixMs;

    /// <summary>The value of a secret; <c>null</c> if the backup lacks it.</summary>
    public byte[]? Secret(string name) =>
        Fleet.Secrets.Secrets.GetValueOrDefault(name) is { } secret ? _stateKey?.Unseal(secret.Sealed.Span, Content.Cluster, name) : null;

    /// <summary>Whether the voters' certificates show that the fleet had another CA than this one.</summary>
    public bool HasOtherAuthority(X509Certificate2 authority)
    {
        string[] certificates = [.. Fleet.Nodes.Values.Select(node => node.Profile.Certificate).Where(pem => pem.Length > 0)];
        return certificates.Length > 0 && !certificates.Any(IsIssued);

        bool IsIssued(string pem)
        {
            using var certificate = X509Certificate2.CreateFromPem(pem);
            return new LinkAuthority([authority]).IsMember(certificate, revocations: "");
        }
    }
}
