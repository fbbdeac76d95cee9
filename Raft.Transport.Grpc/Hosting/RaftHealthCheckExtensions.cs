using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Raft.Core.Node;

namespace Raft.Transport.Grpc.Hosting;

/// <summary>Adds the node to the application's health checks.</summary>
public static class RaftHealthCheckExtensions
{
    /// <summary>Adds a check that uses <see cref="RaftHealth.Evaluate"/>. A node that is not ready is at least degraded.</summary>
    /// <param name="checks">The application's health check builder.</param>
    /// <param name="name">Name of the check.</param>
    /// <param name="limits">The thresholds; <c>null</c> for the defaults.</param>
    public static IHealthChecksBuilder AddRaft(this IHealthChecksBuilder checks, string name = "raft", RaftHealthLimits? limits = null)
    {
        ArgumentNullException.ThrowIfNull(checks);
        return checks.Add(new HealthCheckRegistration(name, services => new Check(services.GetRequiredService<IRaft>(), limits), failureStatus: null, tags: null));
    }

    private sealed class Check(IRaft raft, RaftHealthLimits? limits) : IHealthCheck
    {
        public Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default)
        {
            RaftStatus status = raft.Status;
            RaftHealth health = RaftHealth.Evaluate(status, limits);
            return Task.FromResult(health.State switch
            {
                RaftHealthState.Unhealthy => HealthCheckResult.Unhealthy(health.Reason),
                RaftHealthState.Degraded => HealthCheckResult.Degraded(health.Reason),
                _ => status.IsReady ? HealthCheckResult.Healthy() : HealthCheckResult.Degraded("The node is catching up."),
            });
        }
    }
}
