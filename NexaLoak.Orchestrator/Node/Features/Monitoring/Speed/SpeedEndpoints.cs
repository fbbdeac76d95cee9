using System.Globalization;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Api.Access;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Access;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Monitoring.Vitals;

namespace NexaLoak.Orchestrator.Features.Monitoring.Speed;

/// <summary>Lets an operator find out how fast users are at a server.</summary>
internal static class SpeedEndpoints
{
    private const double KilobitsPerMegabit = 1_000;

    /// <summary>Adds the routes.</summary>
    public static void MapSpeed(this IEndpointRouteBuilder routes)
    {
        RouteGroupBuilder group = routes.MapCommands(Scopes.Operate);
        group.MapGet("/speed", (FleetState state) => Tell(state.View.Fleet.Speeds)).WithSummary("How fast users were when that was tried last, by server.");
        group.MapPost("/servers/{name}/speed", async (string name, string? url, ISpeedTests tests, CancellationToken cancellation) =>
        {
            Uri? place = url is null ? null
                : Uri.TryCreate(url, UriKind.Absolute, out Uri? known) && known.Scheme is "http" or "https" ? known
                : throw new OperatorException($"{FleetRules.ToText(url)} is no address of a file, such as https://example.com/100MB.bin.");
            SpeedTest speed = await tests.RunAsync(name, place, cancellation);
            return Tell([KeyValuePair.Create(name, speed)]);
        }).WithSummary("Tries out how fast a user is at a server.");
    }

    private static ApiResult Tell(IEnumerable<KeyValuePair<string, SpeedTest>> speeds)
    {
        KeyValuePair<string, SpeedTest>[] all = [.. speeds];
        return new ApiResult(
            all.Length == 0 ? "No server was tried out yet. Do so with 'nexaloak speed SERVER'." : string.Join('\n', all.Select(one => string.Create(
                CultureInfo.InvariantCulture,
                $"{one.Key}  {one.Value.DownKilobits / KilobitsPerMegabit:0.0} Mbit/s to users{(one.Value.UpKilobits > 0 ? $", {one.Value.UpKilobits / KilobitsPerMegabit:0.0} from them" : "")}, an answer within {one.Value.LatencyMs} ms, {Words.Moment(one.Value.UnixMs)}"))),
            () => new JsonArray([.. all.Select(one => (JsonNode)new JsonObject
            {
                ["server"] = one.Key,
                ["download_mbps"] = one.Value.DownKilobits / KilobitsPerMegabit,
                ["upload_mbps"] = one.Value.UpKilobits > 0 ? one.Value.UpKilobits / KilobitsPerMegabit : null,
                ["latency_ms"] = one.Value.LatencyMs,
                ["tested_at"] = DateTimeOffset.FromUnixTimeMilliseconds(one.Value.UnixMs),
            })]));
    }
}
