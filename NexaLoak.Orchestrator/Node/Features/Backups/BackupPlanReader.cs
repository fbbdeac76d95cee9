using System.Text.Json;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Orchestrator.Sealing;

namespace NexaLoak.Orchestrator.Features.Backups;

/// <summary>Reads the plan out of the fleet's secrets: the address for uploads may hold a password. Thread-safe.</summary>
internal sealed partial class BackupPlanReader(IFleetSecrets secrets, FleetState state, ILogger<BackupPlanReader> logger)
    : SecretDocument<BackupPlan>(SecretNames.Backup, BackupPlan.None, secrets, state)
{
    /// <summary>The error while the fleet has no key.</summary>
    public static readonly Message NoKey = Message.Of("no_backup_key",
            $"No backup key is set. Create one with 'nexaloak backup key', and set it with 'nexaloak backup schedule --public-key'.");

    private const int MostHours = 24 * 30;
    private const int MostKept = 1_000;

    /// <summary>Reads a document.</summary>
    /// <exception cref="OperatorException">It can't be used; the message says where and why.</exception>
    public static BackupPlan Parse(string text)
    {
        ConfigurationSource source = ConfigurationSource.Parse("backup", text, "Correct it.");
        var root = new SettingsSection(source, source.Root, "$");
        byte[] key = BackupFile.ReadKey(root.Text("key"))
            ?? throw root.Error("key", "this is not a valid backup key. Use the one that 'nexaloak backup key' prints.");
        var plan = new BackupPlan(
            key, TimeSpan.FromHours(root.Number("everyHours", 1, MostHours, 24)), root.Number("keep", 1, MostKept, 14),
            root.Text("upload", "") is { Length: > 0 } ? root.Address("upload", "https://backups.example.com/nexaloak") : null)
        {
            TelegramChat = root.Has("telegram") ? root.Account("telegram") : null,
        };
        root.Close();
        return plan;
    }

    /// <summary>A document with the current key, unless it names one.</summary>
    /// <exception cref="OperatorException">It is not JSON, or there is no key.</exception>
    public string WithKey(string text)
    {
        JsonElement root = ConfigurationSource.Parse("backup", text, "Correct it.").Root;
        if (root.ValueKind != JsonValueKind.Object || root.TryGetProperty("key", out _))
        {
            return text;
        }

        JsonObject document = JsonObject.Create(root)!;
        document["key"] = BackupFile.WriteKey(Require().Key);
        return document.ToJsonString();
    }

    /// <summary>The current plan.</summary>
    /// <exception cref="OperatorException">It has no key.</exception>
    public BackupPlan Require() =>
        RequireText() is not null && Current is { Key.Length: > 0 } plan ? plan : throw new OperatorException(NoKey);

    /// <inheritdoc/>
    protected override BackupPlan Read(string text) => Parse(text);

    /// <inheritdoc/>
    protected override void OnUnusable(string reason) => LogUnusable(reason);

    [LoggerMessage(LogLevel.Error, "Backups are not running: {Reason} Set a key with 'nexaloak backup schedule --public-key'.")]
    private partial void LogUnusable(string reason);
}
