using NexaLoak.Orchestrator.Api.Access;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Access;
using NexaLoak.Orchestrator.Fleet.Provisioning;
using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Orchestrator.Protos;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Provisioning;

/// <summary>What an operator asks a voter about rented servers.</summary>
internal static class MachineEndpoints
{
    private const int MostServers = 1_000;
    private static readonly TimeSpan AgreementTimeout = TimeSpan.FromSeconds(10);

    /// <summary>Adds the routes.</summary>
    public static void MapMachines(this IEndpointRouteBuilder routes)
    {
        RouteGroupBuilder group = routes.MapCommands(Scopes.Operate);
        group.MapGet("/clouds", (CloudPlanReader plans, FleetState state, IRaft raft, TimeProvider time) =>
            CloudTable.Of(plans.Current, state.View.Fleet, raft.Status.Term, time.GetUtcNow().ToUnixTimeMilliseconds()))
            .WithSummary("Says where the fleet rents servers, and what that costs.");
        group.MapPost("/clouds", async (
            Principal visitor, HttpRequest request, CloudDocument document, IFleetSecrets secrets, FleetRequests requests,
            CancellationToken cancellation) =>
        {
            using var body = new StreamReader(request.Body);
            string text = await body.ReadToEndAsync(cancellation);
            CloudPlan plan = document.Read(text);
            if (plan.HasScripts && !visitor.May(Scopes.Admin))
            {
                return new ApiResult(
                    "Scripts under 'exec' or 'setUp' run on the fleet's servers. Use a token with the scope admin, or remove them.",
                    status: StatusCodes.Status403Forbidden);
            }

            // An earlier version rejects the whole config over a key that it does not know, and would stop replacing servers.
            if (plan.DeletionsPerHour is not null && !await requests.WaitAsync(DeletionRules.AreReplicated, AgreementTimeout, cancellation))
            {
                throw new OperatorException("limits.deletionsPerHour needs this version on all voters, and 'nexaloak upgrade finish'.");
            }

            await secrets.SetAsync(SecretNames.Clouds, text, visitor.Name, cancellation);
            return new ApiResult(
                $"From now on the fleet rents servers by itself: at most {plan.Limits!.Machines}. 'nexaloak clouds' shows what it does.");
        }).WithSummary("Sets the document that names providers and limits. One with scripts needs the scope admin.");
        MapDeletions(group);
        group.MapPost("/clouds/resume", async (FleetRequests requests, CancellationToken cancellation) =>
        {
            await requests.SendAsync(new Command { ResumeOrders = new ResumeOrders() }, cancellation);
            return "The fleet rents servers again, and asks all providers.";
        }).WithSummary("Lets the fleet rent again.");
        group.MapPost("/machines", (string? replaces, string? cloud, string? region, bool? dryRun, MachineDesk desk, CancellationToken cancellation) =>
            desk.OrderAsync(replaces ?? "", cloud, region, dryRun ?? false, cancellation)).WithSummary("Rents a server, in the place of another one if it is named.");
        group.MapGet("/machines/{id}", (string id, FleetState state) => MachineStory.Of(state.View.Fleet, id)).WithSummary("Tells how far an order is.");
        group.MapPost("/scale/{servers:int}", async (
            int servers, int? waitSeconds, bool? dryRun, MachineDesk desk, FleetUpdates updates, CancellationToken cancellation) =>
        {
            TimeSpan wait = waitSeconds is { } seconds ? TimeSpan.FromSeconds(seconds) : MachineOrders.UsualWait;
            return servers is >= 1 and <= MostServers
                ? await desk.ScaleAsync(await updates.ReadAsync(cancellation), servers, wait, dryRun ?? false, cancellation)
                : throw new OperatorException($"A fleet has 1 to {MostServers} servers.");
        }).WithSummary("Brings the fleet to a number of servers.");
    }

    private static void MapDeletions(RouteGroupBuilder group)
    {
        group.MapPost("/clouds/keep", (string server, DeletionService deletions, CancellationToken cancellation) =>
            deletions.KeepAsync(server.Trim(), cancellation)).WithSummary("Exempts an unknown server from automatic deletion.");
        group.MapPost("/clouds/delete", (string server, DeletionService deletions, CancellationToken cancellation) =>
            deletions.DeleteAsync(server.Trim(), cancellation)).WithSummary("Deletes an unknown server, or that of an unfinished order.");
        group.MapPost("/clouds/forget", (string server, DeletionService deletions, CancellationToken cancellation) =>
            deletions.ForgetAsync(server.Trim(), cancellation)).WithSummary("Ends a deletion that the provider cannot confirm.");
        group.MapPost("/clouds/allow-deletions", (DeletionService deletions, CancellationToken cancellation) =>
            deletions.AllowAsync(cancellation)).WithSummary("Resumes automatic deletions after a restore or a recovery.");
    }
}
