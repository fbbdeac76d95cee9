using Microsoft.AspNetCore.WebUtilities;
using Microsoft.Net.Http.Headers;

namespace NexaLoak.Orchestrator.Features.Subscriptions.Page;

/// <summary>Chooses the language of the page.</summary>
internal static class PageLanguage
{
    /// <summary>The code in the URL's <c>lang</c> parameter, or else the browser's best one; empty if the page has neither.</summary>
    public static string Choose(string target, string acceptLanguage)
    {
        if (
            target.Split('?', 2) is [_, var query]
            && Translations.Find(QueryHelpers.ParseQuery(query).GetValueOrDefault("lang").ToString()) is { } chosen
        )
        {
            return chosen.Code;
        }

        return StringWithQualityHeaderValue.TryParseList([acceptLanguage], out IList<StringWithQualityHeaderValue>? accepted)
            ? accepted
                .Where(one => one.Quality is not 0)
                .OrderByDescending(one => one.Quality ?? 1)
                .Select(one => Translations.Find(one.Value.ToString())?.Code)
                .OfType<string>()
                .FirstOrDefault("")
            : "";
    }
}
