using Microsoft.AspNetCore.Http.Metadata;
using NexaLoak.Orchestrator.Fleet;

namespace NexaLoak.Orchestrator.Api.Access;

/// <summary>
/// An endpoint filter for a route with optional query parameters and no body. It refuses a parameter that is misspelled or in the body:
/// the route would ignore it, and acknowledge a change that it has not made.
/// </summary>
internal static class StrictParameters
{
    private const int InspectedCharacters = 8 << 10;

    /// <summary>The filter.</summary>
    public static async ValueTask<object?> CheckAsync(EndpointFilterInvocationContext context, EndpointFilterDelegate next)
    {
        HttpRequest request = context.HttpContext.Request;
        HashSet<string> known = context.HttpContext.GetEndpoint()!.Metadata.OfType<IParameterBindingMetadata>()
            .Select(parameter => parameter.Name).ToHashSet(StringComparer.OrdinalIgnoreCase);
        if (request.Query.Keys.FirstOrDefault(name => !known.Contains(name)) is { } unknown)
        {
            return Refuse($"This route has no parameter '{FleetRules.ToText(unknown)}'");
        }

        using var reader = new StreamReader(request.Body, leaveOpen: true);
        char[] body = new char[InspectedCharacters];
        int length = await reader.ReadBlockAsync(body, context.HttpContext.RequestAborted);
        string[] words = new string(body, 0, length).Split(['"', '&', '=', '{', ',', ':'], StringSplitOptions.TrimEntries);
        return Array.Find(words, word => known.Contains(word) && !request.Query.ContainsKey(word)) is { } misplaced
            ? Refuse($"The parameter '{misplaced}' belongs in the query string, not in the body")
            : await next(context);
    }

    private static ApiResult Refuse(string cause) =>
        new($"{cause}, so nothing was done. /api/v1/docs lists the parameters.", status: StatusCodes.Status400BadRequest);
}
