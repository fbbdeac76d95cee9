using System.Text.Json;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Api.Pipeline;

/// <summary>Answers a repeated request with the result of the first.</summary>
internal static class IdempotentReplay
{
    /// <summary>Marks such a response.</summary>
    public const string Header = "Idempotent-Replayed";

    // The first request stores its result one commit after its change.
    private static readonly TimeSpan ResultTimeout = TimeSpan.FromSeconds(5);

    /// <summary>Whether an earlier request has used the key.</summary>
    public static bool IsRepeated(IdempotencyKey key, RequestContext context) => Find(context.Fleet, key, context) is not null;

    /// <summary>The result of that request.</summary>
    /// <exception cref="OperatorException">It was a different request, it created a credential, or it has no result.</exception>
    public static async Task<TResponse> RepeatAsync<TRequest, TResponse>(
        ApiOperation<TRequest, TResponse> operation,
        TRequest request,
        IdempotencyKey key,
        RequestContext context
    )
        where TRequest : class
        where TResponse : class
    {
        if (Find(context.Fleet, key, context) is { } first && first.Key.Fingerprint != key.Fingerprint)
        {
            throw new OperatorException("This Idempotency-Key was used for a different request. Use a new key for each request.")
            {
                Error = ApiError.KeyReused,
            };
        }

        if (operation.Credential is { } credential)
        {
            throw RequestContext.Repeated(credential);
        }

        await context
            .Get<FleetState>()
            .WaitAsync(fleet => Find(fleet, key, context) is not { Result.IsEmpty: true }, ResultTimeout, context.Http.RequestAborted);
        TResponse response = Find(context.Fleet, key, context) is { Result.IsEmpty: false } stored
            ? operation.WithSecrets(JsonSerializer.Deserialize(stored.Result.Span, operation.ResponseType!)!, context)
            : operation.Recover?.Invoke(request, context)
                ?? throw new OperatorException(
                    "An earlier request with this Idempotency-Key has made its change, but is still running or was interrupted. "
                        + "Read the resource to see its state, and use a new key for a further change."
                )
                {
                    Error = ApiError.ResultUnavailable,
                };
        context.Http.Response.Headers[Header] = "true";
        return response;
    }

    private static IdempotencyRecord? Find(FleetData fleet, IdempotencyKey key, RequestContext context) =>
        fleet.Access.Requests.Find(key, context.NowUnixMs);
}
