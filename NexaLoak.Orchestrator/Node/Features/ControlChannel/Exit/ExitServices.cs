using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Fleet;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.ControlChannel.Exit;

/// <summary>What takes the place of Raft on a server that does not vote.</summary>
internal static class ExitServices
{
    /// <summary>Registers it.</summary>
    public static IServiceCollection AddSessions(this IServiceCollection services, ulong raftId) => services
        .AddSingleton<IVoterReferral, VoterReferral>()
        .AddSingleton<IStartupFilter, VoterReferral>()
        .AddSingleton<FleetState>()
        .AddSingleton(all => CreateCluster(all, raftId))
        .AddSingleton<IRaft>(all => all.GetRequiredService<RemoteCluster>())
        .AddSingleton<IRevisionSecrets>(all => all.GetRequiredService<RemoteCluster>())
        .AddSingleton<IDomainCertificate>(all => all.GetRequiredService<RemoteCluster>())
        .AddController<SessionController>()
        .AddController<BootstrapController>()
        .AddController<SavedUsersController>()
        .AddHostedService<NetworkCleanup>();

    private static RemoteCluster CreateCluster(IServiceProvider all, ulong raftId)
    {
        var cluster = new RemoteCluster(
            raftId, all.GetRequiredService<FleetState>(), all.GetRequiredService<VoterList>(), all.GetRequiredService<TimeProvider>());
        if (all.GetRequiredService<SavedUsers>().Read() is { } users)
        {
            cluster.Resume(users);
        }

        return cluster;
    }
}
