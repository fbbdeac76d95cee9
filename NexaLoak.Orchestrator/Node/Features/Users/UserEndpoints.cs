using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Api.Access;
using NexaLoak.Orchestrator.Fleet.Access;

namespace NexaLoak.Orchestrator.Features.Users;

/// <summary>What an operator asks a voter about the users of the VPN services.</summary>
internal static class UserEndpoints
{
    private const int MostGraceDays = 365;
    private const long MostImportBytes = 256 << 20;

    /// <summary>Adds the routes. A name may hold any sign, so it stands in the query.</summary>
    public static void MapUsers(this IEndpointRouteBuilder routes)
    {
        RouteGroupBuilder group = routes.MapCommands(Scopes.Users, read: Scopes.Users).MapGroup("/users");
        group.MapGet("/", (UserDesk desk) => new Told(desk.List(), desk.ListAsJson)).WithSummary("Lists all users.");
        group.MapGet("/one", (UserDesk desk, string name) => new Told(desk.Show(name), () => desk.ShowAsJson(name))).WithSummary("Shows a user with all links.");
        group.MapPost("/add", async (UserDesk desk, string name, [AsParameters] UserWish wish, bool? dryRun, CancellationToken cancel) =>
            Linked(await desk.AddAsync(name, wish, dryRun ?? false, cancel)))
            .AddEndpointFilter(StrictParameters.CheckAsync).WithSummary("Adds a user.");
        group.MapPost("/import", async (UserImport import, HttpRequest request, CancellationToken cancellation) =>
        {
            using var file = new MemoryStream();
            await request.Body.CopyToAsync(file, cancellation);
            return await import.RunAsync(file.ToArray(), cancellation);
        }).WithMetadata(new Admission(Scopes.Users, Scopes.Users) { MaxRequestBodySize = MostImportBytes }).WithSummary("Takes over the users of another panel, whose file the request holds.");
        group.MapPost("/edit", (UserDesk desk, string name, [AsParameters] UserWish wish, bool? dryRun, CancellationToken cancellation) =>
            desk.EditAsync(name, wish, dryRun ?? false, cancellation))
            .AddEndpointFilter(StrictParameters.CheckAsync).WithSummary("Changes what is given.");
        group.MapPost("/renew", async (UserDesk desk, string name, int days, bool? dryRun, CancellationToken cancellation) =>
            Linked(await desk.RenewAsync(name, Math.Clamp(days, 0, MostGraceDays), dryRun ?? false, cancellation)))
            .WithSummary("Replaces a user's links. For the given days the old subscription returns the new links; use 0 after a leak.");
        group.MapPost("/reset", (UserDesk desk, string name, bool? dryRun, CancellationToken cancellation) =>
            desk.ResetAsync(name, dryRun ?? false, cancellation)).WithSummary("Resets a user's used traffic.");
        group.MapPost("/remove", (UserDesk desk, string name, bool? dryRun, CancellationToken cancellation) =>
            desk.RemoveAsync(name, dryRun ?? false, cancellation)).WithSummary("Removes and disconnects a user.");
    }

    private static Told Linked(string text) => new(text, () => new JsonObject
    {
        ["message"] = text,
        ["links"] = new JsonArray([.. text.Split('\n').Where(line => line.Contains("://", StringComparison.Ordinal)).Select(link => (JsonNode)link)]),
    });
}
