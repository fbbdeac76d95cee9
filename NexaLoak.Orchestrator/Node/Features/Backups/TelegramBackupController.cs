using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Backups;
using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Providers.Chats;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Backups;

/// <summary>While this node leads, sends backups to the schedule's Telegram chat. The last time is replicated.</summary>
internal sealed partial class TelegramBackupController(
    IRaft raft,
    FleetState state,
    FleetProposer proposer,
    BackupPlanReader plans,
    BackupMaker maker,
    ITelegramFiles telegram,
    TimeProvider time,
    ILogger<TelegramBackupController> logger
) : LeaderController(raft, time, logger)
{
    /// <summary>The error while the alert config has no bot.</summary>
    public static readonly Message NoBot = Message.Of(
        "no_telegram_bot",
        $"The fleet has no Telegram bot that could send backups. Add one with {Advised.ConfigureAlerts():alerts}."
    );

    private const string Caption =
        "An encrypted backup of your NexaLoak fleet. To rebuild the fleet, run: "
        + "nexaloak up SERVER --restore THIS_FILE --recovery-file recovery.pem";

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMinutes(10);

    // It outlives a run, so that a failed proposal does not send the file again.
    private RecordBackupCopy? _unrecorded;
    private (long Timestamp, ulong SecretsVersion)? _failure;

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.NowAndEvery(Interval).WhenAgreed(state, Command.KindOneofCase.RecordBackupCopy);

    /// <summary>Whether the schedule has changed, or its interval has passed. After a clock's correction, that may be negative.</summary>
    public static bool IsDue(BackupCopies copies, BackupPlan plan, long scheduleUnixMs, long nowUnixMs) =>
        copies.TelegramScheduleUnixMs != scheduleUnixMs || Math.Abs(nowUnixMs - copies.TelegramUnixMs) >= plan.Every.TotalMilliseconds;

    /// <inheritdoc/>
    protected override void BeginRun() => _failure = null;

    /// <inheritdoc/>
    protected override async Task ReconcileAsync(ulong term, CancellationToken lost)
    {
        FleetData fleet = state.View.Fleet;
        BackupPlan plan = plans.Current;
        long schedule = fleet.Secrets.Secrets.GetValueOrDefault(SecretNames.Backup)?.SetUnixMs ?? 0;
        if (plan.TelegramChat is not { } chat || !IsDue(fleet.BackupCopies, plan, schedule, proposer.NowUnixMs))
        {
            _unrecorded = null;
            Health.Report(null);
            return;
        }

        // A new chat or bot token is tried at once.
        if (_failure is var (failedAt, secrets) && secrets == fleet.Secrets.Version && Time.GetElapsedTime(failedAt) < RetryDelay)
        {
            return;
        }

        if (_unrecorded is null && await TrySendAsync(plan, chat, lost) is { } error)
        {
            _failure = (Time.GetTimestamp(), fleet.Secrets.Version);
            LogFailed(error.Message);
            Health.Report(error);
            return;
        }

        _unrecorded ??= new RecordBackupCopy
        {
            Revision = fleet.BackupCopies.Revision,
            Destination = BackupDestination.Telegram,
            ScheduleUnixMs = schedule,
        };
        await proposer.ProposeAsync(new Command { RecordBackupCopy = _unrecorded }, term, lost);
        _unrecorded = null;
        Health.Report(null);
    }

    private async Task<OperatorException?> TrySendAsync(BackupPlan plan, string chat, CancellationToken cancellationToken)
    {
        if (telegram.Bot is not { } bot)
        {
            return new OperatorException(NoBot);
        }

        try
        {
            await bot.SendFileAsync(chat, new ChatFile(maker.NameNow(), Caption, [.. maker.Make(plan)]), cancellationToken);
            return null;
        }
        catch (ChatException error)
        {
            return new OperatorException($"The backup was not sent. {error.Message} To change the chat, run {Advised.SendBackups()}.");
        }
    }

    [LoggerMessage(LogLevel.Warning, "{Reason}")]
    private partial void LogFailed(string reason);
}
