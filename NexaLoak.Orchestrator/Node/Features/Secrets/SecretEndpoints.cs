using System.Globalization;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Api.Access;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Access;
using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Orchestrator.Providers.Dns;

namespace NexaLoak.Orchestrator.Features.Secrets;

/// <summary>What an operator asks a node about the fleet's secrets. No answer holds one.</summary>
internal static class SecretEndpoints
{
    /// <summary>Adds the routes.</summary>
    public static void MapSecrets(this IEndpointRouteBuilder routes)
    {
        RouteGroupBuilder group = routes.MapCommands(Scopes.Admin, read: Scopes.Admin);
        group.MapGet("/secrets", (FleetState state) => new ApiResult(List(state.View.Fleet), () => new JsonArray([.. state.View.Fleet.Secrets.Secrets.Select(secret => (JsonNode)new JsonObject
        {
            ["name"] = secret.Key, ["set"] = DateTimeOffset.FromUnixTimeMilliseconds(secret.Value.SetUnixMs), ["by"] = secret.Value.Author,
        })]))).WithSummary("Names the secrets.");
        group.MapPost("/secrets/{name}", async (string name, Principal visitor, HttpRequest request, IFleetSecrets secrets, CancellationToken cancellation) =>
        {
            using var body = new StreamReader(request.Body);
            await secrets.SetAsync(name, Normalize(name, await body.ReadToEndAsync(cancellation)), visitor.Name, cancellation);
            return $"The fleet has the secret {name}: sealed, for the servers that vote.";
        }).WithSummary("Sets a secret, which the request holds.");
        group.MapDelete("/secrets/{name}", async (string name, Principal visitor, IFleetSecrets secrets, CancellationToken cancellation) =>
        {
            await secrets.SetAsync(name, "", visitor.Name, cancellation);
            return $"The fleet has forgotten the secret {name}.";
        }).WithSummary("Forgets a secret.");
    }

    private static string Normalize(string name, string text) => name != SecretNames.Cloudflare || text.Length == 0 ? text
        : ProviderTokenText.Parse(text) ?? throw new OperatorException(
            $"The secret {name} must be one API token and nothing else, so it was not changed. Copy only the token from Cloudflare.");

    private static string List(FleetData fleet) => fleet.Secrets.Secrets.IsEmpty
        ? "The fleet has no secrets. Set one with 'nexaloak secrets set NAME'."
        : string.Join('\n', fleet.Secrets.Secrets.Select(secret => string.Create(
            CultureInfo.InvariantCulture,
            $"{secret.Key}  set {DateTimeOffset.FromUnixTimeMilliseconds(secret.Value.SetUnixMs):yyyy-MM-dd HH:mm 'UTC'}{(secret.Value.Author.Length > 0 ? $" by {secret.Value.Author}" : "")}")));
}
