using System.Net;
using System.Text;
using System.Text.Json;
using Raft.Jepsen.Histories;
using Raft.Jepsen.Serving;

namespace Raft.Jepsen.Workloads;

/// <summary>What became of a request, as far as its client knows.</summary>
/// <param name="Outcome">Whether it was carried out.</param>
internal sealed record Answer(Outcome Outcome)
{
    /// <summary>What the node answered, in JSON; undefined when it did not.</summary>
    public JsonElement Body { get; init; }

    /// <summary>What the node answered, as bytes.</summary>
    public ReadOnlyMemory<byte> Bytes { get; init; }

    /// <summary>Why it was not carried out, or why nobody knows.</summary>
    public string? Error { get; init; }

    /// <summary>Who leads, as far as the node knows; 0 when it does not say.</summary>
    public ulong Leader { get; init; }

    /// <summary>Which start of the node answered a read.</summary>
    public long? Run { get; init; }

    /// <summary>The state machine refused it, so the cluster works.</summary>
    public bool IsRefusal { get; init; }

    /// <summary>The status of a response from one of the program's own endpoints; <c>null</c> for any other answer.</summary>
    public int? Status { get; init; }

    /// <summary>The response of one of the program's own endpoints, for which every status is legitimate.</summary>
    public static Answer OfOwnEndpoint(StoreAnswer answer)
        => new(answer.Status switch { < 300 => Outcome.Ok, < 500 or 503 => Outcome.Fail, _ => Outcome.Unknown })
        {
            Status = answer.Status,
            Error = answer.Status < 300 ? null : Describe(answer),
        };

    public static Answer Failed(string error) => new(Outcome.Fail) { Error = error };

    public static Answer Unclear(string error) => new(Outcome.Unknown) { Error = error };

    /// <summary>What an answer of a node tells its client.</summary>
    /// <exception cref="HarnessException">The node does not understand the request.</exception>
    public static Answer Of(StoreAnswer answer)
    {
        var status = (HttpStatusCode)answer.Status;
        Outcome outcome = status switch
        {
            HttpStatusCode.OK or HttpStatusCode.Created or HttpStatusCode.Accepted or HttpStatusCode.NoContent => Outcome.Ok,
            HttpStatusCode.Conflict or HttpStatusCode.ServiceUnavailable or HttpStatusCode.TemporaryRedirect => Outcome.Fail,
            HttpStatusCode.BadRequest or HttpStatusCode.NotFound or HttpStatusCode.MethodNotAllowed or HttpStatusCode.UnsupportedMediaType
                => throw new HarnessException(
                    $"The node answered with {Describe(answer)}. Implement that operation, or choose a --workload that lacks it."),
            HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden
                => throw new HarnessException($"The node answered with {Describe(answer)}. Serve that operation without authentication."),
            _ => Outcome.Unknown,
        };
        if (answer.IsBinary)
        {
            return new Answer(outcome) { Bytes = answer.Body, Error = outcome == Outcome.Ok ? null : $"status {answer.Status}" };
        }

        JsonElement body = ParseOrUndefined(answer.Body);
        return new Answer(outcome)
        {
            Body = body,
            Bytes = answer.Body,
            Error = outcome == Outcome.Ok ? null : Find(body, "error", JsonValueKind.String)?.GetString() ?? Describe(answer),
            Leader = Find(body, "leader", JsonValueKind.Number) is { } leader && leader.TryGetUInt64(out ulong id) ? id : 0,
            Run = Find(body, "run", JsonValueKind.Number) is { } run && run.TryGetInt64(out long number) ? number : null,
            IsRefusal = status == HttpStatusCode.Conflict,
        };
    }

    /// <summary>The status and the beginning of the body, on one line.</summary>
    public static string Describe(StoreAnswer answer)
        => answer.Body.Length == 0 ? $"status {answer.Status}" : $"status {answer.Status}: {Excerpt(answer.Body)}";

    /// <summary>What a read saw; <c>null</c> when the key was absent.</summary>
    /// <exception cref="HarnessException">The answer is not that to a read.</exception>
    public HistoryValue? Seen()
    {
        try
        {
            JsonElement value = Body.GetProperty("value");
            return value.ValueKind switch
            {
                JsonValueKind.Null => null,
                JsonValueKind.Number => new NumberValue(value.GetInt64()),
                JsonValueKind.Array => new ListValue([.. value.EnumerateArray().Select(element => element.GetInt64())]),
                _ => new BalancesValue(value.EnumerateObject().ToDictionary(account => account.Name, account => account.Value.GetInt64())),
            };
        }
        catch (Exception error) when (error is InvalidOperationException or KeyNotFoundException or FormatException)
        {
            throw new HarnessException($$"""A read was answered with '{{Excerpt(Bytes.Span)}}'. Answer like {"value":[1,2]}.""", error);
        }
    }

    private static string Excerpt(ReadOnlySpan<byte> body)
    {
        string text = Encoding.UTF8.GetString(body[..Math.Min(body.Length, 300)]);
        return string.Join(' ', text.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries)).TrimEnd('.');
    }

    private static JsonElement? Find(JsonElement body, string name, JsonValueKind kind)
        => body.ValueKind == JsonValueKind.Object && body.TryGetProperty(name, out JsonElement value) && value.ValueKind == kind
            ? value
            : null;

    /// <summary>Only the answer to a read has to be JSON.</summary>
    private static JsonElement ParseOrUndefined(byte[] body)
    {
        try
        {
            return body.AsSpan().TrimStart(" \t\r\n"u8) is [(byte)'{', ..] ? JsonElement.Parse(body) : default;
        }
        catch (JsonException)
        {
            return default;
        }
    }
}
