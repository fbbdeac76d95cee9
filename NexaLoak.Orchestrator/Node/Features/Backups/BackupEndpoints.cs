using NexaLoak.Orchestrator.Api.Access;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Fleet.Access;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Backups;

/// <summary>Backups of the fleet's state.</summary>
internal static class BackupEndpoints
{
    /// <summary>Registers the feature.</summary>
    public static IServiceCollection AddBackup(this IServiceCollection services) => services
        .AddSingleton<BackupPlanReader>()
        .AddSingleton<BackupMaker>()
        .AddController<BackupController>();

    /// <summary>Adds the routes.</summary>
    public static void MapBackup(this IEndpointRouteBuilder routes)
    {
        RouteGroupBuilder group = routes.MapCommands(Scopes.Admin, read: Scopes.Admin);
        group.MapGet("/snapshot", (BackupPlanReader plans, BackupMaker maker) => plans.Current is { Key.Length: > 0 } plan
            ? Results.Bytes(maker.Make(plan), "application/octet-stream", maker.NameNow())
            : throw new OperatorException("The fleet does not know for whom to seal a backup. Make a key with 'nexaloak snapshot key', and name it with 'nexaloak snapshot schedule'."))
            .WithSummary("A backup of now, sealed for the holder of the backup key.");
        group.MapPost("/snapshot/schedule", async (Principal visitor, HttpRequest request, IFleetSecrets secrets, CancellationToken cancellation) =>
        {
            using var body = new StreamReader(request.Body);
            string text = await body.ReadToEndAsync(cancellation);
            BackupPlan plan = BackupPlanReader.Parse(text);
            await secrets.SetAsync(SecretNames.Backup, text, visitor.Name, cancellation);
            return $"Each server that votes makes a backup every {Words.Duration((long)plan.Every.TotalMilliseconds)} from now on, and keeps {plan.Kept}.{(plan.Upload is { } place ? $" The leader puts each to {place.Host}, too." : "")}";
        }).WithSummary("Says for whom backups are sealed, and how often they are made.");
        group.MapPost("/confirm", async (string? name, FleetRequests requests, CancellationToken cancellation) =>
        {
            await requests.SendAsync(new Command { ConfirmNodes = new ConfirmNodes { Names = { string.IsNullOrEmpty(name) ? [] : [name] } } }, cancellation);
            return $"{(string.IsNullOrEmpty(name) ? "All servers that the backup has brought back hear" : $"{name} hears")} of the fleet again.";
        }).WithSummary("Says that servers which a backup has brought back are still yours.");
    }
}
