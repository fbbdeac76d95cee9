using System.Buffers;
using System.IO.Pipelines;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.WebUtilities;
using Microsoft.Extensions.Primitives;

namespace NexaLoak.Orchestrator.Api.Access;

/// <summary>Finds a request for a dry run in any usual spelling and place. Overlooking one would carry the change out.</summary>
internal static partial class DryRunFlag
{
    /// <summary>The documented name of the query parameter.</summary>
    public const string Name = "dryRun";

    // A larger body is a document or a file, not a set of parameters.
    private const int MaxBodyBytes = 64 << 10;

    /// <summary>Whether a name is a spelling of <see cref="Name"/>, such as dry_run, --dry-run or X-Dry-Run.</summary>
    public static bool IsName(string name) => string.Concat(name.Where(char.IsLetterOrDigit)).ToUpperInvariant() is "DRYRUN" or "XDRYRUN";

    /// <summary>What a value means; <c>null</c> when that is unclear.</summary>
    public static bool? Parse(string? value) => value?.Trim().ToUpperInvariant() switch
    {
        "" or "TRUE" or "1" or "YES" or "ON" => true,
        "FALSE" or "0" or "NO" or "OFF" => false,
        _ => null,
    };

    /// <summary>The flag's values in the query, the headers, and a form or JSON body. The body remains readable.</summary>
    public static async Task<string?[]> ReadAsync(HttpRequest request) =>
        [.. ValuesIn(request.Query), .. ValuesIn(request.Headers), .. ValuesIn(await PeekAsync(request))];

    private static IEnumerable<string?> ValuesIn(IEnumerable<KeyValuePair<string, StringValues>> fields) =>
        fields.Where(field => IsName(field.Key)).SelectMany(field => field.Value);

    // The content type is no guide: curl labels JSON as a form, and fetch() labels it as text.
    private static IEnumerable<string?> ValuesIn(string body) => body switch
    {
        ['{', ..] => ValuesInJson(body),
        ['-', '-', ..] => MultipartField().Matches(body).Where(part => IsName(part.Groups[1].Value)).Select(part => part.Groups[2].Value),
        _ => ValuesIn(QueryHelpers.ParseQuery(body)),
    };

    private static string?[] ValuesInJson(string body)
    {
        try
        {
            var lenient = new JsonDocumentOptions { AllowTrailingCommas = true, CommentHandling = JsonCommentHandling.Skip };
            using var json = JsonDocument.Parse(body, lenient);
            return [.. json.RootElement.EnumerateObject().Where(field => IsName(field.Name)).Select(field => field.Value.ToString())];
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            // A shell may have removed the quotes: {dryRun:true}. Other syntax errors are for the route to report.
            return body.Split(',', ':').Any(IsName) ? [null] : [];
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

    [GeneratedRegex("""; name="?([\w-]{1,16})"?\r\n(?:[^\r\n]+\r\n){0,4}\r\n([^\r\n]*)""")]
    private static partial Regex MultipartField();
}
