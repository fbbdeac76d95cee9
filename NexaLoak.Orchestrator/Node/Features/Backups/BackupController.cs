using System.Security.Cryptography;
using System.Text;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Backups;
using NexaLoak.Orchestrator.Protos;
using Raft.Core.Consensus;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Backups;

/// <summary>Keeps backups on each server that votes, so that no single disk has them all, and puts them elsewhere while it leads.</summary>
internal sealed partial class BackupController(
    BackupPlanReader plans, BackupMaker maker, NodeDescription self, IRaft raft, FleetState state, FleetProposer proposer,
    TimeProvider time, ILogger<BackupController> logger)
    : Controller(time, logger)
{
    private const string Pattern = "nexaloak-*.backup";
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    private readonly HttpClient _http = OutgoingHttp.Create(Patience);
    private string _pendingUpload = "";
    private long _savedRevision;

    /// <summary>Where they lie.</summary>
    public string Folder => Path.Combine(self.DataDirectory, "backups");

    // Identifies the key and the upload URL of the newest backup.
    private string TargetFile => Path.Combine(self.DataDirectory, "backup-target");

    /// <inheritdoc/>
    public override Placement Placement => Placement.Voters;

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.Every(Interval);

    /// <inheritdoc/>
    public override void Dispose()
    {
        _http.Dispose();
        base.Dispose();
    }

    /// <inheritdoc/>
    protected override async Task ReconcileAsync(CancellationToken cancellationToken)
    {
        BackupPlan plan = plans.Current;
        Health.Report(plans.Error);
        if (plan.Key.Length > 0 && raft.Status.IsReady && (Time.GetUtcNow() - Newest() >= plan.Every || HasNewTarget(plan)))
        {
            _savedRevision = state.View.Fleet.BackupCopies.Revision;
            string name = Save(plan);
            PrivateFile.Replace(TargetFile, TargetOf(plan));
            _pendingUpload = raft.Status.Role == Role.Leader ? name : "";
        }

        if (_pendingUpload.Length > 0 && plan.Upload is { } place)
        {
            using var content = new StreamContent(File.OpenRead(Path.Combine(Folder, _pendingUpload)));
            try
            {
                await BackupUpload.PutAsync(_http, new Uri(place, _pendingUpload), content, cancellationToken).ConfigureAwait(false);
            }
            catch (HttpRequestException error)
            {
                throw new OperatorException($"The upload of a backup to {place.Host} failed: {error.Message.TrimEnd('.')}. "
                    + $"Repair the target, or run {Advised.SetBackupTarget()}.");
            }

            _pendingUpload = "";
            if (BackupCommands.AreActive(state.View.Fleet))
            {
                // If this is lost, the status only understates what is safe until the next upload.
                var copy = new RecordBackupCopy { Revision = _savedRevision, Destination = BackupDestination.Upload };
                proposer.TryForward(new Command { RecordBackupCopy = copy });
            }
        }
    }

    private static string TargetOf(BackupPlan plan) =>
        Convert.ToHexString(HMACSHA256.HashData(plan.Key, Encoding.UTF8.GetBytes(plan.Upload?.Host + plan.Upload?.AbsolutePath)));

    private bool HasNewTarget(BackupPlan plan) => !File.Exists(TargetFile) || File.ReadAllText(TargetFile) != TargetOf(plan);

    private string Save(BackupPlan plan)
    {
        PrivateFile.CreateFolder(Folder);
        string name = maker.NameNow();
        int length = 0;
        PrivateFile.Replace(Path.Combine(Folder, name), content =>
        {
            foreach (byte[] block in maker.Make(plan))
            {
                content.Write(block);
                length += block.Length;
            }
        });

        // The file system uses the system clock, and an earlier backup may be named after a time in the future.
        File.SetLastWriteTimeUtc(Path.Combine(Folder, name), Time.GetUtcNow().UtcDateTime);
        IEnumerable<string> earlier = Directory.GetFiles(Folder, Pattern).Where(file => Path.GetFileName(file) != name);
        foreach (string old in earlier.OrderDescending(StringComparer.Ordinal).Skip(plan.Kept - 1))
        {
            File.Delete(old);
        }

        LogMade(name, length);
        return name;
    }

    private DateTimeOffset Newest() => Directory.Exists(Folder)
        ? Directory.GetFiles(Folder, Pattern).Select(file => new DateTimeOffset(File.GetLastWriteTimeUtc(file)))
            .Where(written => written <= Time.GetUtcNow() + Interval).DefaultIfEmpty().Max()
        : default;

    [LoggerMessage(LogLevel.Information, "Created backup {Name} ({Bytes} bytes).")]
    private partial void LogMade(string name, int bytes);
}
