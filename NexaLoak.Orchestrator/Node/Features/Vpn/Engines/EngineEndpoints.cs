using System.Globalization;
using NexaLoak.Orchestrator.Api.Access;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Access;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Vpn;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Vpn.Engines;

/// <summary>What an operator asks a voter about the engine's version.</summary>
internal static class EngineEndpoints
{
    /// <summary>Adds the leader's part.</summary>
    public static IServiceCollection AddEngineRollout(this IServiceCollection services) => services.AddController<EngineRollout>();

    /// <summary>Adds the routes.</summary>
    public static void MapEngines(this IEndpointRouteBuilder routes)
    {
        RouteGroupBuilder group = routes.MapCommands(Scopes.Operate).MapGroup("/engine");
        group.MapGet("/", (FleetState state) => Describe(state.View.Fleet.Engine)).WithSummary("Says which version of the engine serves.");
        group.MapPost("/", async (FleetState state, FleetRequests requests, string name, CancellationToken cancellation) =>
        {
            FleetEngine engine = state.View.Fleet.Engine;
            string wanted = engine.Offers.Values.Append(engine.Name).Concat(engine.Past).FirstOrDefault(known => known.Equals(name, StringComparison.OrdinalIgnoreCase) || known.EndsWith($" {name}", StringComparison.Ordinal))
                ?? throw new OperatorException($"No server has {FleetRules.ToText(name)}. Install it first. {Describe(engine)}");
            await requests.SendAsync(new Command { PinEngine = new PinEngine { Name = wanted } }, cancellation).ConfigureAwait(false);
            return $"All servers that have {wanted} run by it from now on.";
        }).WithSummary("Has all servers that have a version run by it at once.");
    }

    private static string Describe(FleetEngine engine)
    {
        if (engine.Name.Length == 0)
        {
            return "No server runs its VPN service by an engine yet (vpn.run: child).";
        }

        var lines = new List<string> { $"The VPN services run by {engine.Name}." };
        if (engine.Tried.Length > 0)
        {
            lines.Add($"{engine.Server} tries {engine.Tried} until {DateTimeOffset.FromUnixTimeMilliseconds(engine.SinceUnixMs).Add(EnginePlanner.Trial).ToString("HH:mm 'UTC'", CultureInfo.InvariantCulture)}. Then the others take it.");
        }

        lines.AddRange(engine.Offers.Where(offer => offer.Value != engine.Name).GroupBy(offer => offer.Value)
            .Select(version => $"Installed on {Words.List([.. version.Select(offer => offer.Key)])}: {version.Key}{(engine.Past.Contains(version.Key) ? ", which the fleet does not take by itself any more" : "")}."));
        return string.Join('\n', engine.Failure.Length > 0 ? [.. lines, Words.Sentence(engine.Failure)] : lines);
    }
}
