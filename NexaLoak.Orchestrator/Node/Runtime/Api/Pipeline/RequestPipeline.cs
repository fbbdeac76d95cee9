using System.Text.Json;
using Google.Protobuf;
using NexaLoak.Orchestrator.Fleet.Access;
using NexaLoak.Orchestrator.Protos;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Api.Pipeline;

/// <summary>
/// Runs every operation, whether it comes from the CLI, the dashboard, a bot or HTTP. The caller is authorized and the request is parsed
/// by then. This class adds consistent reads, dry runs, idempotency and the audit log. Thread-safe.
/// </summary>
internal sealed partial class RequestPipeline(
    NodeDescription node,
    FleetUpdates updates,
    FleetRequests requests,
    IHostApplicationLifetime lifetime,
    ILogger<RequestPipeline> logger
)
{
    /// <summary>Marks a response that no leader has confirmed, which may lack recent changes.</summary>
    public const string StaleHeader = "Nexaloak-Stale";

    /// <summary>Marks the response to a dry run.</summary>
    public const string DryRunHeader = "Nexaloak-Dry-Run";

    private static readonly TimeSpan RecordTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan MaxLeaderSilence = TimeSpan.FromSeconds(1);

    /// <summary>Runs an operation.</summary>
    /// <exception cref="OperatorException">The request failed.</exception>
    public async Task<TResponse> RunAsync<TRequest, TResponse>(
        ApiOperation<TRequest, TResponse> operation,
        TRequest request,
        RequestContext context
    )
        where TRequest : class
        where TResponse : class
    {
        context.Action ??= AuditText.OfRequest(operation, request);
        context.IsSecurityEvent = operation.IsSecurityEvent;
        bool isLocal =
            node.IsExit || (operation.NeedsNoLeader && !HasLeader(context.Get<IRaft>().Status)) || operation.Scope == Scopes.None;
        if (!isLocal && !context.IsCompatibility && !await updates.TryCatchUpAsync(context.Cancellation))
        {
            context.Http.Response.Headers[StaleHeader] = "true";
        }

        if (context.IsDryRun)
        {
            context.Http.Response.Headers[DryRunHeader] = "true";
            return operation.WithoutSecrets(await context.RunAsync(() => operation.Handler(request, context)));
        }

        if (isLocal || !(operation.IsWrite || operation.IsSecurityEvent))
        {
            return await context.RunAsync(() => operation.Handler(request, context));
        }

        return await context.RunAsync(() => RunAuditedAsync(operation, request, context));
    }

    private static bool HasLeader(RaftStatus status) => status.IsReady && !(status.SinceLeaderContact > MaxLeaderSilence);

    private async Task<TResponse> RunAuditedAsync<TRequest, TResponse>(
        ApiOperation<TRequest, TResponse> operation,
        TRequest request,
        RequestContext context
    )
        where TRequest : class
        where TResponse : class
    {
        IdempotencyKey? key = operation.IsWrite ? IdempotencyKeys.Read(operation, request, context) : null;
        if (key is not null)
        {
            context.Cancellation = lifetime.ApplicationStopping;
            if (!RequestCommands.AreRecorded(await updates.ReadAsync(context.Cancellation)))
            {
                (context.CommandIdSeed, key) = (key.ToByteArray(), null);
            }
        }

        if (key is not null && IdempotentReplay.IsRepeated(key, context))
        {
            return await IdempotentReplay.RepeatAsync(operation, request, key, context);
        }

        TResponse response;
        try
        {
            context.Key = operation.IsResumable ? null : key;
            response = await operation.Handler(request, context);
        }
        catch (OperatorException) when (key is not null && !context.HasChanged && IdempotentReplay.IsRepeated(key, context))
        {
            // A concurrent request with the same key came first.
            return await IdempotentReplay.RepeatAsync(operation, request, key, context);
        }

        byte[] result =
            key is null || operation.Credential is not null
                ? []
                : JsonSerializer.SerializeToUtf8Bytes(operation.WithoutSecrets(response), operation.ResponseType!);
        bool isStored = result.Length is > 0 and <= IdempotencyRecords.MaxResultBytes;
        await RecordAsync(operation, isStored ? new RecordRequest { Key = key, Result = ByteString.CopyFrom(result) } : new(), context);
        return response;
    }

    // Stores the result, and audits a request that has sent no command. The request has succeeded, whatever becomes of this.
    private async Task RecordAsync(ApiOperation operation, RecordRequest record, RequestContext context)
    {
        if ((record.Key is null && context.HasChanged) || !RequestCommands.AreRecorded(context.Fleet))
        {
            return;
        }

        try
        {
            var command = new Command { RecordRequest = record };
            if (!context.HasChanged)
            {
                context.Key = null;
                context.Stamp(command);
            }

            await requests.ReplicateAsync(command, RecordTimeout, lifetime.ApplicationStopping);
        }
        catch (OperatorException error)
        {
            LogUnrecorded(operation.Id, context.Caller.Name, error.Message);
        }
    }

    [LoggerMessage(LogLevel.Warning, "Request {Operation} of {Caller} succeeded, but its audit entry or result was not stored: {Reason}")]
    private partial void LogUnrecorded(string operation, string caller, string reason);
}
