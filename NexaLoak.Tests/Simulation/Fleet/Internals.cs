using System.Reflection;
using System.Runtime.CompilerServices;
using Microsoft.AspNetCore.Http;
using NexaLoak.Orchestrator.Api.Access;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Dns;
using NexaLoak.Orchestrator.Features.Provisioning;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Providers.Dns;

namespace NexaLoak.Tests.Simulation.Fleet;

/// <summary>Calls non-public members of the production code, so that its passes run on the simulation's thread.</summary>
internal static class Internals
{
    [UnsafeAccessor(UnsafeAccessorKind.Method)]
    public static extern Task ReconcileAsync(Controller controller, CancellationToken cancellationToken);

    [UnsafeAccessor(UnsafeAccessorKind.Method)]
    public static extern Task ReconcileAsync(LeaderController controller, ulong term, CancellationToken lost);

    [UnsafeAccessor(UnsafeAccessorKind.Method)]
    public static extern Task EndRunAsync(Controller controller);

    [UnsafeAccessor(UnsafeAccessorKind.Method)]
    public static extern void OnLost(LeaderController controller, ulong term);

    [UnsafeAccessor(UnsafeAccessorKind.Method)]
    public static extern void Publish(FleetState state, FleetView view);

    [UnsafeAccessor(UnsafeAccessorKind.Method)]
    public static extern NameTurn CreateTurn(Reconciler reconciler, IServiceDomain domain, bool isMain, ulong term);

    /// <summary>The public overload draws a random ID.</summary>
    [UnsafeAccessor(UnsafeAccessorKind.Method)]
    public static extern Task<OrderResponse> CreateAsync(
        OrderService orders,
        string id,
        CreateOrderRequest request,
        bool withChecks,
        CancellationToken cancellationToken
    );

    /// <summary>An API request, which <see cref="DryRunGuard"/> may have marked as a dry run.</summary>
    public static RequestContext Request(IServiceProvider services, bool isDryRun, CancellationToken hangUp)
    {
        var http = new DefaultHttpContext { RequestServices = services, RequestAborted = hangUp };
        Type mark = typeof(DryRunGuard).GetNestedType("DryRun", BindingFlags.NonPublic)!;
        http.Features[mark] = isDryRun ? Activator.CreateInstance(mark, nonPublic: true) : null;
        return new RequestContext(http, "simulated") { IsCompatibility = false };
    }

    /// <summary>Rethrows the task's failure. A task that waits would continue on another thread and end the determinism.</summary>
    public static void Finish(this Task task)
    {
        if (!task.IsCompleted)
        {
            throw new InvalidOperationException("The production code waits for something that the simulation does not model.");
        }

        task.GetAwaiter().GetResult();
    }
}
