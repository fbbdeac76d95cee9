using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using NexaLoak.Orchestrator.Api.Access;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Contracts;

namespace NexaLoak.Orchestrator.Compatibility.ApiV1;

/// <summary>
/// Handles input that a v1 route does not read: unknown parameters, and fields in the body. It is named in a Warning header, and refused
/// only where ignoring it would leave a limit or an expiry unset.
/// </summary>
internal static class IgnoredInput
{
    private const int MaxNamed = 10;

    // Shorter words occur inside unrelated names, and are one typo away from them.
    private const int MinPartLength = 4;

    private static readonly string[] OnEveryRoute = ["json", "author"];

    /// <summary>Checks a request whose recognized parameters are <paramref name="input"/>.</summary>
    public static async Task CheckAsync(V1Route route, HttpRequest request, JsonObject input)
    {
        bool readsBody = route.BodyField is not null || route.Operation.MaxUploadBytes is not null;
        IEnumerable<string> inBody = readsBody ? [] : (await BodyFields.ReadAsync(request)).Select(field => field.Key);
        IEnumerable<string> known = route.Parameters.Select(field => field.Name).Concat(OnEveryRoute);
        string[] ignored =
        [
            .. request
                .Query.Keys.Except(known, StringComparer.OrdinalIgnoreCase)
                .Union(inBody.Except(input.Select(field => field.Key), StringComparer.OrdinalIgnoreCase))
                .Where(name => !DryRunFlag.IsName(name)),
        ];
        if (ignored.Length == 0)
        {
            return;
        }

        foreach (JsonPropertyInfo field in route.Parameters.Where(field => !input.ContainsKey(field.Name)))
        {
            if (field.Attribute<LimitAttribute>() is { } limit && Array.Find(ignored, name => Means(name, field.Name, limit)) is { } name)
            {
                throw new OperatorException(
                    $"This route would ignore '{RequestBinder.Quote(name)}' and leave '{field.Name}' unset, so nothing was done. "
                        + $"Give '{field.Name}' in the query string, as /api/v1/docs describes it, or use /api/v2."
                )
                {
                    Error = ApiError.UnknownField,
                };
            }
        }

        IEnumerable<string> named = ignored.Take(MaxNamed).Select(name => Uri.EscapeDataString(RequestBinder.Quote(name)));
        request.HttpContext.Response.Headers.Warning = $"299 nexaloak \"Ignored input: {string.Join(", ", named)}\"";
    }

    private static bool Means(string name, string field, LimitAttribute limit)
    {
        string typed = string.Concat(name.Where(char.IsLetterOrDigit)).ToLowerInvariant();
        return limit
            .Synonyms.Append(field.ToLowerInvariant())
            .Any(word =>
                typed == word
                || (word.Length >= MinPartLength && (typed.Contains(word, StringComparison.Ordinal) || IsOneTypoApart(typed, word)))
            );
    }

    // One letter is missing, added or replaced, or two neighbors are swapped.
    private static bool IsOneTypoApart(ReadOnlySpan<char> left, ReadOnlySpan<char> right)
    {
        int same = left.CommonPrefixLength(right);
        left = left[same..];
        right = right[same..];
        while (!left.IsEmpty && !right.IsEmpty && left[^1] == right[^1])
        {
            left = left[..^1];
            right = right[..^1];
        }

        return (left.Length <= 1 && right.Length <= 1) || (left is [var a, var b] && right is [var c, var d] && a == d && b == c);
    }
}
