using System.Text.RegularExpressions;

namespace NexaLoak.Orchestrator.Api.Pipeline;

/// <summary>An HTTP method and a route pattern.</summary>
internal sealed partial record HttpRoute(string Method, string Pattern)
{
    /// <summary>The pattern as OpenAPI writes it, without constraints.</summary>
    public string Path => Placeholder().Replace(Pattern, "{$1}").TrimEnd('/');

    /// <summary>The names of the path parameters.</summary>
    public IEnumerable<string> Parameters => Placeholder().Matches(Pattern).Select(match => match.Groups[1].Value);

    /// <summary>Reads a route such as <c>POST /servers/{name}/drain</c>.</summary>
    public static HttpRoute Parse(string route) =>
        route.Split(' ') is [var method, ['/', ..] pattern]
            ? new HttpRoute(method, pattern)
            : throw new ArgumentException($"'{route}' is not a method and a path.", nameof(route));

    [GeneratedRegex(@"\{(\w+)(:\w+)?\}")]
    private static partial Regex Placeholder();
}
