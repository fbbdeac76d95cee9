using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Fleet.Countries;
using NexaLoak.Orchestrator.Fleet.Secrets;

namespace NexaLoak.Orchestrator.Up.Stages;

/// <summary>Offers Globalping as the first observer, and sets it up only if the operator names a country.</summary>
internal static class ObserverOffer
{
    /// <summary>What the operator agrees to.</summary>
    public const string Disclosure =
        "Globalping and the volunteers who host its probes would learn your servers' addresses, your domain and the path of a test page.";

    /// <summary>The observer config for two-letter country codes; <c>null</c> if the text has anything else, or none.</summary>
    public static string? ConfigFor(string typed)
    {
        string[] countries = [.. typed.ToLowerInvariant().Split([',', ' '], StringSplitOptions.RemoveEmptyEntries).Distinct()];
        string list = string.Join(", ", countries.Select(country => $"\"{country.ToUpperInvariant()}\""));
        return countries.Length > 0 && countries.All(CountryCodes.IsCode)
            ? $$"""{ "countries": [{{list}}], "observers": [{ "name": "globalping", "globalping": [{{list}}] }] }"""
            : null;
    }

    /// <summary>Makes the offer to a fleet without an observer, and applies <c>--observe</c> or the answer.</summary>
    public static async Task RunAsync(
        UpRequest request,
        NodeStatus status,
        ServerConnection voter,
        UpProgress progress,
        CancellationToken cancellationToken
    )
    {
        if (request.Observe is null && status.HasObservers is not false)
        {
            return;
        }

        progress.Line();
        JsonNode secrets = await voter.AskJsonAsync(["secrets", "list"], cancellationToken);
        if (secrets.AsArray().Any(secret => (string?)secret!["name"] == SecretNames.Observers))
        {
            progress.Line("The fleet keeps its observer config. 'nexaloak bans observers' shows or replaces it.");
        }
        else if (ConfigFor(request.Observe ?? await AskAsync(progress, cancellationToken)) is { } config)
        {
            await voter.SetObserversAsync(config, cancellationToken);
            progress.Line("Globalping now tests the servers from those countries. 'nexaloak bans observers' shows its state.");
        }
    }

    private static async Task<string> AskAsync(UpProgress progress, CancellationToken cancellationToken)
    {
        progress.Line("The fleet has no observer, so it cannot see most blocks. Globalping can test the servers from your users' country.");
        progress.Line(Disclosure);
        progress.Line(
            "To use it, run this command again with --observe COUNTRY. Your own probe discloses nothing: 'nexaloak bans probes add'."
        );
        while (!Console.IsInputRedirected && !Console.IsOutputRedirected)
        {
            Console.Error.Write("To use Globalping now, type the country's code, such as IR. Otherwise press Enter: ");
            string answer = (await Console.In.ReadLineAsync(cancellationToken))?.Trim() ?? "";

            // Whoever types "no" does not mean Norway.
            if (answer.ToLowerInvariant() is "" or "n" or "no")
            {
                break;
            }

            if (ConfigFor(answer) is not null)
            {
                return answer;
            }
        }

        return "";
    }
}
