using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Access;
using NexaLoak.Orchestrator.Fleet.Backups;
using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Providers.Chats;
using NexaLoak.Orchestrator.Sealing;

namespace NexaLoak.Orchestrator.Features.Backups;

/// <summary>The API for backups of the fleet's state.</summary>
internal static class BackupOperations
{
    private const string MediaType = "application/octet-stream";
    private static readonly BackupsJson Json = new(ContractJson.CreateOptions());

    public static readonly ApiOperation<EmptyRequest, IResult> Download = new(
        Json,
        "downloadBackup",
        "GET /backup",
        Scopes.Admin,
        "Download a backup of the current state, encrypted for the backup key.",
        (_, context) => CreateBackup(context.Get<BackupPlanReader>().Require(), context.Get<BackupMaker>())
    )
    {
        MediaType = MediaType,
        IsSecurityEvent = true,
    };

    public static readonly ApiOperation<EmptyRequest, BackupCopyResponse> GetCopy = new(
        Json,
        "getBackupCopy",
        "GET /backup/copy",
        Scopes.Read,
        "Show which changes have a backup off the servers.",
        (_, context) => BackupCopyStatus.Of(context.Fleet)
    );

    public static readonly ApiOperation<BackupCopyRequest, BackupCopyResponse> RecordCopy = new(
        Json,
        "recordBackupCopy",
        "PUT /backup/copy",
        Scopes.Admin,
        "Record that a downloaded backup is stored off the servers.",
        RecordCopyAsync
    )
    {
        Recover = (_, context) => BackupCopyStatus.Of(context.Fleet),
    };

    public static readonly ApiOperation<EmptyRequest, BackupKeyResponse> CreateKey = new(
        Json,
        "createBackupKey",
        "POST /backup/key",
        Scopes.Admin,
        "Create the first backup key, show it once, and start daily backups.",
        (_, context) => CreateKeyAsync(context)
    )
    {
        Creates = true,
        Credential = "backup key",
        WithoutSecrets = _ => new BackupKeyResponse(Key: null),
    };

    public static readonly ApiOperation<EmptyRequest, BackupScheduleResponse> GetSchedule = new(
        Json,
        "getBackupSchedule",
        "GET /backup/schedule",
        Scopes.Admin,
        "Show the backup schedule.",
        (_, context) =>
            context.Get<BackupPlanReader>().Current is { Key.Length: > 0 } plan
                ? ToResponse(plan)
                : throw OperatorException.NotFound(BackupPlanReader.NoKey)
    );

    public static readonly ApiOperation<ContentRequest, BackupScheduleResponse> SetSchedule = new(
        Json,
        "setBackupSchedule",
        "PUT /backup/schedule",
        Scopes.Admin,
        "Set the backup key, interval and destinations.",
        (request, context) => StoreAsync(request, mergedWith: null, testsUpload: true, context)
    )
    {
        Recover = (request, context) => ToResponse(BackupPlanReader.Parse(context.Get<BackupPlanReader>().WithKey(request.Content))),
    };

    public static readonly ApiOperation<UpdateBackupScheduleRequest, BackupScheduleResponse> UpdateSchedule = new(
        Json,
        "updateBackupSchedule",
        "PATCH /backup/schedule",
        Scopes.Admin,
        "Change parts of the backup schedule, and keep the others.",
        UpdateScheduleAsync
    )
    {
        Recover = (_, context) => ToResponse(context.Get<BackupPlanReader>().Require()),
    };

    public static readonly ApiOperation<ServerConfirmationRequest, ServerConfirmationResponse> ConfirmServers = new(
        Json,
        "confirmServers",
        "POST /server-confirmations",
        Scopes.Admin,
        "Confirm that servers restored from a backup are still yours.",
        ConfirmAsync
    );

    /// <summary>Registers the feature.</summary>
    public static IServiceCollection AddBackup(this IServiceCollection services) =>
        services
            .AddSingleton<BackupPlanReader>()
            .CheckSecretWith<BackupPlanReader>()
            .AddSingleton<BackupMaker>()
            .AddSingleton<IStatusSource, BackupCopyStatus>()
            .AddController<BackupController>()
            .AddController<TelegramBackupController>();

    /// <summary>Adds the routes.</summary>
    public static void MapBackup(this IEndpointRouteBuilder routes) =>
        routes.MapOperations(Download, GetCopy, RecordCopy, CreateKey, GetSchedule, SetSchedule, UpdateSchedule, ConfirmServers);

    /// <summary>A schedule with the fields that are set.</summary>
    public static ContentRequest ToDocument(UpdateBackupScheduleRequest fields)
    {
        var all = new Dictionary<string, JsonNode?>
        {
            ["everyHours"] = fields.EveryHours,
            ["keep"] = fields.Keep,
            ["key"] = fields.Key,
            ["upload"] = fields.Upload is "" ? null : fields.Upload,
            ["telegram"] = fields.TelegramChat is "" ? null : fields.TelegramChat,
        };
        return new(new JsonObject(all.Where(field => field.Value is not null)).ToJsonString());
    }

    private static IResult CreateBackup(BackupPlan plan, BackupMaker maker) =>
        Results.Stream(Sender(maker.Make(plan)), MediaType, maker.NameNow());

    private static Func<Stream, Task> Sender(IEnumerable<byte[]> backup) =>
        async body =>
        {
            foreach (byte[] block in backup)
            {
                await body.WriteAsync(block);
            }
        };

    private static async Task<BackupCopyResponse> RecordCopyAsync(BackupCopyRequest request, RequestContext context)
    {
        // Until an upgrade is finished there is nothing to record, and the download has succeeded all the same.
        if (BackupCommands.AreActive(context.Fleet))
        {
            var copy = new RecordBackupCopy { Revision = request.Revision, Destination = BackupDestination.Operator };
            await context.SendAsync(new Command { RecordBackupCopy = copy });
        }

        return BackupCopyStatus.Of(context.Fleet);
    }

    private static async Task<BackupKeyResponse> CreateKeyAsync(RequestContext context)
    {
        FleetData basis = context.Fleet;
        if (basis.Secrets.Secrets.ContainsKey(SecretNames.Backup))
        {
            throw new OperatorException("The fleet has a backup key. To replace it, run 'nexaloak backup schedule --public-key'.")
            {
                Error = ApiError.AlreadyExists,
            };
        }

        (string secret, string key) = BackupFile.CreateKey();
        string content = $$"""{ "key": "{{key}}" }""";
        await context.Get<IFleetSecrets>().ReplaceAsync(basis, SecretNames.Backup, content, context.Caller.Name, context.Cancellation);
        return new BackupKeyResponse(secret);
    }

    private static async Task<BackupScheduleResponse> StoreAsync(
        ContentRequest request,
        FleetData? mergedWith,
        bool testsUpload,
        RequestContext context
    )
    {
        FleetData basis = mergedWith ?? context.Fleet;
        string content = OperatorException.Validate(() => context.Get<BackupPlanReader>().WithKey(request.Content));
        BackupPlan plan = OperatorException.Validate(() => BackupPlanReader.Parse(content));
        bool isNewKey = !plan.Key.SequenceEqual(context.Get<BackupPlanReader>().Current.Key);

        // A caller who chooses the key can read all secrets in the next backup.
        if (basis.Secrets.Secrets.ContainsKey(SecretNames.Backup) && isNewKey)
        {
            context.RequireMayRunPrograms("nexaloak backup schedule --public-key");
        }

        if (plan.TelegramChat is not null && plan.TelegramChat != context.Get<BackupPlanReader>().Current.TelegramChat)
        {
            await RequireBotAsync(context);
        }

        if (testsUpload && await TestUploadAsync(plan, context) is { } failure)
        {
            context.Warn(failure);
        }

        // A replica that lags must not bring back a key that was replaced.
        IFleetSecrets secrets = context.Get<IFleetSecrets>();
        await (
            mergedWith is null && content == request.Content && context.MayRunPrograms
                ? secrets.SetAsync(SecretNames.Backup, content, context.Caller.Name, context.Cancellation)
                : secrets.ReplaceAsync(basis, SecretNames.Backup, content, context.Caller.Name, context.Cancellation)
        );

        // The operator's copy of the recovery file lacks the new key.
        if (isNewKey && basis.Secrets.Secrets.ContainsKey(SecretNames.RecoverySaved))
        {
            await secrets.SetAsync(SecretNames.RecoverySaved, "", context.Caller.Name, context.Cancellation);
        }

        return ToResponse(plan);
    }

    private static async Task RequireBotAsync(RequestContext context)
    {
        // An earlier version would refuse the whole schedule, and make no backups.
        await context.Get<FleetRequests>().WaitForVersionAsync(7, context.Cancellation);
        if (context.Get<ITelegramFiles>().Bot is null)
        {
            throw new OperatorException(TelegramBackupController.NoBot);
        }
    }

    private static Task<BackupScheduleResponse> UpdateScheduleAsync(UpdateBackupScheduleRequest request, RequestContext context)
    {
        FleetData basis = context.Fleet;
        bool testsUpload = request.Upload is not null;
        if (context.Get<BackupPlanReader>().Current is { Key.Length: > 0 } current)
        {
            string? upload = request.Clears(nameof(request.Upload)) ? null : request.Upload ?? current.Upload?.OriginalString;
            string? chat = request.Clears(nameof(request.TelegramChat)) ? null : request.TelegramChat ?? current.TelegramChat;
            request = new(request.EveryHours ?? (int)current.Every.TotalHours, request.Keep ?? current.Kept, upload, request.Key, chat);
        }

        return StoreAsync(ToDocument(request), basis, testsUpload, context);
    }

    // Also if the URL is already saved, or repeating a command would look like a repair.
    private static async Task<Message?> TestUploadAsync(BackupPlan plan, RequestContext context) =>
        !context.IsDryRun && plan.Upload is { } url
            ? await BackupUpload.TestAsync(new Uri(url, $"{context.Get<BackupMaker>().NameNow()}.test"), context.Cancellation)
            : null;

    private static async Task<ServerConfirmationResponse> ConfirmAsync(ServerConfirmationRequest request, RequestContext context)
    {
        string[] named = request.Name is { } name ? [name] : [];
        string[] unconfirmed = [.. context.Fleet.Membership.Unconfirmed];
        await context.SendAsync(new Command { ConfirmNodes = new ConfirmNodes { Names = { named } } });
        return new ServerConfirmationResponse(All: named is [], named is [] ? unconfirmed : named);
    }

    private static BackupScheduleResponse ToResponse(BackupPlan plan) =>
        new((int)plan.Every.TotalHours, plan.Kept, plan.Upload?.Host, plan.TelegramChat);
}
