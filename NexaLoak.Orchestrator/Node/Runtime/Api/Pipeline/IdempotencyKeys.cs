using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Google.Protobuf;
using NexaLoak.Orchestrator.Api.Operator;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Api.Pipeline;

/// <summary>Derives what the fleet stores of an Idempotency-Key header. Neither the key nor the request can be read from it.</summary>
internal static class IdempotencyKeys
{
    /// <summary>The longest key that v2 accepts.</summary>
    public const int MaxLength = 255;

    /// <summary>The request's key; <c>null</c> without the header.</summary>
    public static IdempotencyKey? Read(ApiOperation operation, object request, RequestContext context)
    {
        HttpRequest http = context.Http.Request;
        if (http.Headers[OperatorClient.KeyHeader].ToString() is not { Length: > 0 } header)
        {
            return null;
        }

        if (header.Length > MaxLength && !context.IsCompatibility)
        {
            throw OperatorException.Invalid($"The {OperatorClient.KeyHeader} is longer than {MaxLength} characters. Use a UUID.");
        }

        string cleared = string.Join(
            ',',
            (request as PatchRequest)?.NullFields.Order(StringComparer.Ordinal) ?? Enumerable.Empty<string>()
        );
        long? uploaded = operation.MaxUploadBytes is null ? null : http.ContentLength;
        string content = $"{operation.Id}\n{JsonSerializer.Serialize(request, operation.RequestType)}\n{cleared}\n{uploaded}";
        byte[] secret = Encoding.UTF8.GetBytes(header);
        var fingerprint = ByteString.CopyFrom(HMACSHA256.HashData(secret, Encoding.UTF8.GetBytes(content)));
        return new IdempotencyKey
        {
            Caller = FleetRules.ToText($"{(OperatorSocket.IsOperator(context.Http) ? "local" : "token")}:{context.Caller.Name}"),

            // In v1 one key may serve different requests.
            Id = context.IsCompatibility ? fingerprint : ByteString.CopyFrom(SHA256.HashData(secret)),
            Fingerprint = fingerprint,
        };
    }
}
