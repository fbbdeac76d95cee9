using NexaLoak.Orchestrator.Fleet;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Hosting;

/// <summary>Decides which service gets which clock.</summary>
internal static class ClockServices
{
    /// <summary>
    /// Makes the fleet's clock the <see cref="TimeProvider"/> of every service but the Raft node, which must be registered before. That
    /// one has its own tick thread, and counts time in suspension, only if it gets the system's provider.
    /// </summary>
    public static IServiceCollection AddFleetClock(this IServiceCollection services, FleetClock clock)
    {
        if (services.SingleOrDefault(service => service.ServiceType == typeof(RaftNode)) is { } raft)
        {
            services[services.IndexOf(raft)] = ServiceDescriptor.Singleton(typeof(RaftNode), all =>
                raft.ImplementationFactory!(new WithSystemClock(all))
            );
        }

        return services.AddSingleton(clock).AddSingleton<TimeProvider>(clock);
    }

    private sealed class WithSystemClock(IServiceProvider services) : IServiceProvider
    {
        public object? GetService(Type serviceType) =>
            serviceType == typeof(TimeProvider) ? TimeProvider.System : services.GetService(serviceType);
    }
}
