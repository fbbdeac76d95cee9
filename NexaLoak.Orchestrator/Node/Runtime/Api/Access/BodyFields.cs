using System.Buffers;
using System.IO.Pipelines;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.WebUtilities;
using Microsoft.Extensions.Primitives;
using Field = System.Collections.Generic.KeyValuePair<string, Microsoft.Extensions.Primitives.StringValues>;

namespace NexaLoak.Orchestrator.Api.Access;

/// <summary>Finds the fields of a form or JSON body without consuming it, for checks on input that a route would ignore.</summary>
internal static partial class BodyFields
{
    // A larger body is a document or a file, not a set of parameters.
    private const int MaxBodyBytes = 64 << 10;

    /// <summary>The top-level fields. In malformed JSON every word counts as a name, with a <c>null</c> value.</summary>
    /// <remarks>The content type is no guide: curl labels JSON as a form, and fetch() labels it as text.</remarks>
    public static async Task<Field[]> ReadAsync(HttpRequest request) =>
        await PeekAsync(request) switch
        {
            ['{', ..] json => InJson(json),
            ['-', '-', ..] parts =>
            [
                .. MultipartField().Matches(parts).Select(part => new Field(part.Groups[1].Value, part.Groups[2].Value)),
            ],
            var form => [.. QueryHelpers.ParseQuery(form)],
        };

    private static Field[] InJson(string body)
    {
        try
        {
            var lenient = new JsonDocumentOptions { AllowTrailingCommas = true, CommentHandling = JsonCommentHandling.Skip };
            using var json = JsonDocument.Parse(body, lenient);
            return [.. json.RootElement.EnumerateObject().Select(field => new Field(field.Name, field.Value.ToString()))];
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            // A shell may have removed the quotes: {dryRun:true}.
            return [.. body.Split(',', ':').Select(word => new Field(word.Trim('{', '}', '"', ' '), new StringValues([null])))];
        }
    }

    private static async Task<string> PeekAsync(HttpRequest request)
    {
        if (request.ContentLength is 0 or > MaxBodyBytes)
        {
            return "";
        }

        var reader = PipeReader.Create(request.Body, new StreamPipeReaderOptions(leaveOpen: true));
        request.Body = reader.AsStream();
        request.HttpContext.Response.RegisterForDisposeAsync(request.Body);
        ReadOnlySequence<byte> bytes = (await reader.ReadAtLeastAsync(MaxBodyBytes + 1, request.HttpContext.RequestAborted)).Buffer;
        string body = bytes.Length > MaxBodyBytes ? "" : Encoding.UTF8.GetString(bytes);
        reader.AdvanceTo(bytes.Start);
        return body.TrimStart('\uFEFF').Trim();
    }

    [GeneratedRegex("""; name="?([\w-]{1,32})"?\r\n(?:[^\r\n]+\r\n){0,4}\r\n([^\r\n]*)""")]
    private static partial Regex MultipartField();
}
