using System.Globalization;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

namespace NexaLoak.Orchestrator.Features.Vpn.Engines;

/// <summary>Describes the engine's versions, for v1 and for error messages.</summary>
internal static class EngineText
{
    /// <summary>A line for the version in use, and one for each other version.</summary>
    public static string Describe(EngineResponse engine)
    {
        if (engine.Name is null)
        {
            return "No server runs its VPN service by an engine yet (vpn.run: child).";
        }

        List<string> lines = [$"The VPN services run by {engine.Name}."];
        if (engine.Canary is { } canary)
        {
            string end = canary.EndsAt.ToString("HH:mm 'UTC'", CultureInfo.InvariantCulture);
            lines.Add($"{canary.Server} tries {canary.Name} until {end}. Then the others take it.");
        }

        lines.AddRange(
            engine
                .Installations.Where(one => one.Name != engine.Name)
                .GroupBy(one => one.Name)
                .Select(version =>
                    $"Installed on {Words.List([.. version.Select(one => one.Server)])}: {version.Key}"
                    + (version.First().Retired ? ", which the fleet does not take by itself any more." : ".")
                )
        );
        return string.Join('\n', engine.Failure is null ? lines : lines.Append(Words.Sentence(engine.Failure)));
    }
}
