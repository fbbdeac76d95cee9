using System.Reflection;
using System.Runtime.CompilerServices;
using Microsoft.AspNetCore.Http;
using NexaLoak.Orchestrator.Api.Access;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Provisioning;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;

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
    public static extern void BeginRun(Controller controller);

    [UnsafeAccessor(UnsafeAccessorKind.Method)]
    public static extern void ThrowTaskFailures(Controller controller);

    [UnsafeAccessor(UnsafeAccessorKind.Method)]
    public static extern TimeSpan? DelayAfterInterruption(Controller controller, Exception error);

    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "set_IsComplete")]
    public static extern void SetComplete(Controller controller, bool isComplete);

    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "get_Trigger")]
    public static extern Trigger TriggerOf(Controller controller);

    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "get_Period")]
    public static extern TimeSpan? PeriodOf(Trigger trigger);

    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "get_Change")]
    public static extern (FleetState State, Func<FleetData, object> Part, TimeSpan Timeout)? ChangeOf(Trigger trigger);

    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "get_Condition")]
    public static extern (FleetState State, Func<FleetData, bool> Holds)? ConditionOf(Trigger trigger);

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_view")]
    public static extern ref FleetView ViewOf(FleetState state);

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_announcements")]
    public static extern ref KindAnnouncements AnnouncementsOf(FleetState state);

    /// <summary>What waits for the next change. The production source would continue them on the thread pool.</summary>
    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_changed")]
    public static extern ref TaskCompletionSource? WaitersOf(FleetState state);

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
