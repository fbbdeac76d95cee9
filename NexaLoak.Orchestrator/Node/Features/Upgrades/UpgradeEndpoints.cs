using NexaLoak.Orchestrator.Api.Access;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Access;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Upgrades;

/// <summary>What an operator asks a voter when the fleet is to run another version.</summary>
internal static class UpgradeEndpoints
{
    /// <summary>Adds the routes.</summary>
    public static void MapUpgrades(this IEndpointRouteBuilder routes)
    {
        RouteGroupBuilder group = routes.MapCommands(Scopes.Admin);
        group.MapPost("/upgrade", async (
            string version, string architecture, Principal visitor, HttpRequest request, PackageShelf shelf, FleetRequests requests, CancellationToken cancellation) =>
        {
            await requests.WaitForAgreementAsync(Command.KindOneofCase.BeginRollout, cancellation);
            string hash = await shelf.TakeInAsync(request.Body, cancellation);
            var begin = new BeginRollout { Hash = hash, Version = version, Architecture = architecture, Author = FleetRules.ToText(visitor.Name) };
            await requests.SendAsync(new Command { BeginRollout = begin }, cancellation);
            return $"The fleet installs version {version} on one server after the other. 'nexaloak status' shows how far it is."
                + " A failure stops it. When all servers have it, run 'nexaloak upgrade finish'.";
        }).WithMetadata(new Admission(Scopes.Read, Scopes.Admin) { MaxRequestBodySize = PackageShelf.MostBytes })
            .WithSummary("Installs a package, which the request holds, on one server after the other.");
        group.MapGet("/upgrade", (FleetState state) => UpgradeFindings.Of(state.View.Fleet).FirstOrDefault() is { } found
            ? $"{found.Headline}. {found.Doing} {found.You}"
            : "No upgrade is under way. To start one, name the package: 'nexaloak upgrade nexaloak_1.2.0_amd64.deb'.")
            .WithSummary("Shows how far the upgrade is.");
        group.MapPost("/upgrade/finish", (UpgradeFinisher finisher, CancellationToken cancellation) => finisher.FinishAsync(cancellation))
            .WithSummary("Activates the new version's features. No rollback is possible afterwards.");
    }
}
