using System.Buffers;
using System.Text.Encodings.Web;
using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Raft.Core.Node;
using Raft.Transport.Grpc.Hosting;

namespace Raft.Transport.Grpc.Admin;

/// <summary>The status code and the JSON of a response.</summary>
internal sealed record AdminReply(int Status, ReadOnlyMemory<byte> Json)
{
    private static readonly JsonWriterOptions Readable = new() { Indented = true, Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    public static AdminReply Of(RaftStatus status) =>
        Write(StatusCodes.Status200OK, json => new RaftStatusJsonConverter().Write(json, status, Requests.AdminJson.Default.Options));

    public static AdminReply Of(Action<Utf8JsonWriter> writeProperties, int status = StatusCodes.Status200OK) => Write(status, json =>
        {
            json.WriteStartObject();
            writeProperties(json);
            json.WriteEndObject();
        });

    public static AdminReply Error(int status, string message) => Of(json => json.WriteString("error", message), status);

    /// <returns><c>null</c> for an exception that is not an expected outcome of a request.</returns>
    public static AdminReply? Of(Exception error) =>
        error switch
        {
            AdminException refusal => Error(refusal.Status, error.Message),
            LeadershipTransferException => Error(StatusCodes.Status409Conflict, error.Message),
            _ => LeaderRedirectExtensions.StatusOf(error) is { } status ? Error(status, error.Message) : null,
        };

    /// <summary>The message of a reply that is an error.</summary>
    public string? ReadError()
    {
        using var document = JsonDocument.Parse(Json);
        return document.RootElement.GetProperty("error").GetString();
    }

    public async Task SendAsync(HttpContext context)
    {
        HttpResponse response = context.Response;
        (response.StatusCode, response.ContentType, response.ContentLength) = (Status, "application/json; charset=utf-8", Json.Length);
        if (Status == StatusCodes.Status503ServiceUnavailable)
        {
            response.Headers.RetryAfter = "1";
        }

        await response.Body.WriteAsync(Json, context.RequestAborted).ConfigureAwait(false);
    }

    private static AdminReply Write(int status, Action<Utf8JsonWriter> write)
    {
        var bytes = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(bytes, Readable))
        {
            write(json);
        }

        bytes.Write("\n"u8);
        return new AdminReply(status, bytes.WrittenMemory);
    }
}
