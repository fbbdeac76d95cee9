using System.Security.Cryptography;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Api.Operator;
using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Orchestrator.Recovery;
using NexaLoak.Orchestrator.Sealing;
using NexaLoak.Orchestrator.Up.Preflight;

namespace NexaLoak.Orchestrator.Up.Stages;

/// <summary>Writes the recovery file, schedules backups unless the fleet has them, and checks that the file opens a new one.</summary>
internal sealed class BackupStage(UpPlan plan, ServerConnection voter, UpProgress progress)
{
    /// <summary>Returns what the operator must do with the file.</summary>
    public async Task<string> RunAsync(CancellationToken cancellationToken)
    {
        progress.Begin("backup", "writing the recovery file, and saving a backup");
        string directory = plan.Directory.Location;
        plan.Request.Keys.AddTo(directory);
        JsonNode list = await voter.AskJsonAsync(["secrets", "list"], cancellationToken);
        string?[] secrets = [.. list.AsArray().Select(secret => (string?)secret!["name"])];
        if (!secrets.Contains(SecretNames.Cloudflare) && plan.Request.Token is { } token)
        {
            // A single server keeps its token in a file, which no backup contains.
            await voter.StoreTokenAsync(token.Value, cancellationToken);
        }

        PlannedServer? local = plan.Servers.FirstOrDefault(server => server.Facts.IsLocal);
        if (local is not null && !secrets.Contains(SecretNames.AuthorityOn(local.Name)))
        {
            // If this server is seized, the status must name the keys in this directory.
            string authority = await File.ReadAllTextAsync(Path.Combine(directory, "ca.crt"), cancellationToken);
            await voter.StoreSecretAsync(SecretNames.AuthorityOn(local.Name), authority, cancellationToken);
        }

        if (!secrets.Contains(SecretNames.Backup))
        {
            await ScheduleAsync(directory, cancellationToken);
        }

        using OperatorClient node = voter.OpenClient();
        string saved = await BackupDownload.RunAsync(
            node,
            new BackupFolder(directory, TimeProvider.System).Add,
            isOffServers: !BackupDownload.IsOnServer,
            progress.Detail,
            cancellationToken
        );
        byte[] backup = await File.ReadAllBytesAsync(saved, cancellationToken);
        progress.Detail($"saved {saved}");

        string file = Path.Combine(directory, RecoveryFile.Name);
        using ECDiffieHellman? key = OpenedBackup.FindKey(backup, RecoveryFile.In(directory));
        bool wasOnServer = secrets.Any(name => name!.StartsWith(SecretNames.AuthorityPrefix, StringComparison.Ordinal));
        if (key is not null && wasOnServer && !BackupDownload.IsOnServer)
        {
            await voter.StoreSecretAsync(SecretNames.RecoverySaved, "yes", cancellationToken);
        }

        return key is not null
            ? $"Copy {file} and a backup to a safe place. Together they rebuild the fleet after any loss, with 'nexaloak up --restore'."
                + (local is null ? "" : " The status reminds you until you run 'nexaloak backup recovery-saved'.")
            : $"Warning: {file} does not open the fleet's backups, which are encrypted for a key from 'nexaloak backup key'. "
                + "Run this command again with --recovery-file and that key's file. If it is lost, create and schedule a new one.";
    }

    // The key is saved before the first backup is encrypted for it.
    private async Task ScheduleAsync(string directory, CancellationToken cancellationToken)
    {
        using var key = ECDiffieHellman.Create(ECCurve.NamedCurves.nistP256);
        new RecoveryFile(Authority: null, [key.ExportPkcs8PrivateKeyPem()]).AddTo(directory);
        string[] command = ["snapshot", "schedule", "--key", BackupFile.WriteKey(key.ExportSubjectPublicKeyInfo())];
        await voter.ChangeAsync("schedule backups", command, cancellationToken);
        progress.Detail(
            BackupDownload.IsOnServer
                ? "each voter keeps daily backups; to send them elsewhere, run 'nexaloak backup schedule' with --telegram or --upload"
                : "each voter keeps daily backups, and this machine updates its own whenever you run a command"
        );
    }
}
