namespace NexaLoak.Orchestrator.Features.Membership.Leaving;

/// <summary>How servers leave the fleet.</summary>
internal static class LeavingServices
{
    /// <summary>Registers the feature. The routes are added by <see cref="LeavingOperations.MapLeaving"/>.</summary>
    public static IServiceCollection AddLeaving(this IServiceCollection services) => services.AddController<DecommissionController>();
}
