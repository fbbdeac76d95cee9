using System.Globalization;
using NexaLoak.Orchestrator.Api.Access;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Access;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Membership.Leaving;

/// <summary>What an operator asks a node when a server is to leave.</summary>
internal static class LeavingEndpoints
{
    // Resolvers and apps keep an address for longer than its time to live, and sessions last.
    private static readonly TimeSpan UsualWait = TimeSpan.FromMinutes(10);

    /// <summary>Adds the routes.</summary>
    public static void MapLeaving(this IEndpointRouteBuilder routes)
    {
        RouteGroupBuilder group = routes.MapCommands(Scopes.Operate);
        group.MapPost("/servers/{name}/drain", async (string name, bool? dryRun, FleetState state, FleetRequests requests, CancellationToken cancellation) =>
        {
            var drain = new Command { DrainNode = new DrainNode { Name = name } };
            if (dryRun is true)
            {
                requests.Try(drain);
                return $"{name} would leave the domain, which then names {CountOthers(state.View.Fleet, name)}. Whoever is connected may stay. It can come back at any time.";
            }

            bool isLast = state.View.Fleet.Published.Values.All(published => published.Node == name);
            await requests.SendAsync(drain, cancellation);
            return $"{name} leaves the domain. Whoever is connected may stay; after {UsualWait.TotalMinutes:0} minutes nearly everybody has gone elsewhere. "
                + (isLast ? "But no other server is in the domain, and its last address stays until one is. " : "")
                + $"'nexaloak undrain {name}' brings it back.";
        }).WithSummary("Takes a server out of the domain, and lets it serve whoever is connected.");
        group.MapPost("/servers/{name}/undrain", async (string name, bool? dryRun, FleetRequests requests, CancellationToken cancellation) =>
        {
            var undrain = new Command { DrainNode = new DrainNode { Name = name, IsOver = true } };
            if (dryRun is true)
            {
                requests.Try(undrain);
                return $"{name} would come back into the domain once it serves.";
            }

            await requests.SendAsync(undrain, cancellation);
            return $"{name} comes back into the domain once it serves.";
        }).WithSummary("Lets a drained server come back.");
        group.MapPost("/servers/{name}/remove", async (
            string name, bool? seized, int? waitSeconds, bool? dryRun, FleetState state, FleetRequests requests, TimeProvider time, CancellationToken cancellation) =>
        {
            TimeSpan wait = Wait(state.View.Fleet.Nodes.GetValueOrDefault(name), seized ?? false, waitSeconds);
            DateTimeOffset due = time.GetUtcNow() + wait;
            var remove = new Command { RemoveNode = new RemoveNode { Name = name, IsSeized = seized ?? false, DueUnixMs = due.ToUnixTimeMilliseconds() } };
            if (dryRun is true)
            {
                requests.Try(remove);
                return $"{name} would leave the domain now, which then names {CountOthers(state.View.Fleet, name)}, and the fleet {(wait == TimeSpan.Zero ? "at once" : $"after {Words.Duration((long)wait.TotalMilliseconds)}")}. "
                    + "Every server refuses it from then on: it can only join anew.";
            }

            await requests.SendAsync(remove, cancellation);
            return seized ?? false
                ? $"{name} is locked out. 'nexaloak status' says what its taker knows and you have to replace."
                : string.Create(
                    CultureInfo.InvariantCulture,
                    $"{name} leaves the domain now, and the fleet {(wait == TimeSpan.Zero ? "at once" : $"at {due:HH:mm:ss 'UTC'}")}. From then on every server refuses it.");
        }).WithSummary("Has a server leave the domain, and then the fleet, for good.");
    }

    private static string CountOthers(FleetData fleet, string name) => fleet.Published.Values.Select(published => published.Node).Where(node => node != name).Distinct().Count() switch
    {
        0 => "no other server",
        1 => "1 other server",
        var count => string.Create(CultureInfo.InvariantCulture, $"{count} other servers"),
    };

    // A server that serves nobody has nobody to wait for.
    private static TimeSpan Wait(FleetNode? node, bool isSeized, int? seconds) => isSeized || node is { Health: NodeHealth.Crashed }
        ? TimeSpan.Zero
        : seconds is { } wanted ? TimeSpan.FromSeconds(wanted) : UsualWait;
}
