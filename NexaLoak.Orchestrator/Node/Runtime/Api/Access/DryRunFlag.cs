using Microsoft.Extensions.Primitives;

namespace NexaLoak.Orchestrator.Api.Access;

/// <summary>Finds a request for a dry run in any usual spelling and place. Overlooking one would carry the change out.</summary>
internal static class DryRunFlag
{
    /// <summary>The documented name of the query parameter.</summary>
    public const string Name = "dryRun";

    /// <summary>Whether a name is a spelling of <see cref="Name"/>, such as dry_run, --dry-run or X-Dry-Run.</summary>
    public static bool IsName(string name) => string.Concat(name.Where(char.IsLetterOrDigit)).ToUpperInvariant()
        is "DRYRUN" or "XDRYRUN" or "NEXALOAKDRYRUN";

    /// <summary>What a value means; <c>null</c> when that is unclear.</summary>
    public static bool? Parse(string? value) => value?.Trim().ToUpperInvariant() switch
    {
        "" or "TRUE" or "1" or "YES" or "ON" => true,
        "FALSE" or "0" or "NO" or "OFF" => false,
        _ => null,
    };

    /// <summary>The flag's values in the query, the headers, and a form or JSON body. The body remains readable.</summary>
    public static async Task<string?[]> ReadAsync(HttpRequest request) =>
        [.. ValuesIn(request.Query), .. ValuesIn(request.Headers), .. ValuesIn(await BodyFields.ReadAsync(request))];

    private static IEnumerable<string?> ValuesIn(IEnumerable<KeyValuePair<string, StringValues>> fields) =>
        fields.Where(field => IsName(field.Key)).SelectMany(field => field.Value);
}
