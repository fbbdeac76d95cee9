using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Access;
using NexaLoak.Orchestrator.Fleet.Vpn;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Vpn.Engines;

/// <summary>The API for the version of the VPN engine.</summary>
internal static class EngineOperations
{
    public static readonly ApiOperation<EmptyRequest, EngineResponse> Get = new(
        VpnOperations.Json,
        "getEngine",
        "GET /vpn/engine",
        Scopes.Read,
        "Show the versions of the VPN engine.",
        (_, context) => ToResponse(context.Fleet.Engine)
    );

    public static readonly ApiOperation<NameRequest, EngineResponse> Pin = new(
        VpnOperations.Json,
        "pinEngine",
        "PUT /vpn/engine",
        Scopes.Operate,
        "Switch all servers that have a version to it at once.",
        PinAsync
    );

    /// <summary>Adds the leader's part.</summary>
    public static IServiceCollection AddEngineRollout(this IServiceCollection services) => services.AddController<EngineRollout>();

    /// <summary>Adds the routes.</summary>
    public static void MapEngines(this IEndpointRouteBuilder routes) => routes.MapOperations(Get, Pin);

    private static async Task<EngineResponse> PinAsync(NameRequest request, RequestContext context)
    {
        (FleetEngine engine, string name) = (context.Fleet.Engine, request.Name);
        string version = engine
            .Offers.Values.Append(engine.Name)
            .Concat(engine.Past)
            .FirstOrDefault(known =>
                known.Equals(name, StringComparison.OrdinalIgnoreCase) || known.EndsWith($" {name}", StringComparison.Ordinal)
            )
            ?? throw OperatorException.NotFound(
                $"No server has {FleetRules.ToText(name)}. Install it first. {EngineText.Describe(ToResponse(engine))}"
            );
        await context.SendAsync(new Command { PinEngine = new PinEngine { Name = version } });
        return ToResponse(context.Fleet.Engine);
    }

    private static EngineResponse ToResponse(FleetEngine engine) =>
        new(
            engine.Name.NullIfEmpty(),
            engine.Tried.Length == 0
                ? null
                : new EngineCanary(engine.Tried, engine.Server, Timestamp.Of(engine.SinceUnixMs) + EnginePlanner.Trial),
            [.. engine.Offers.Select(offer => new EngineInstallation(offer.Key, offer.Value, engine.Past.Contains(offer.Value)))],
            engine.Failure.NullIfEmpty()
        );
}
