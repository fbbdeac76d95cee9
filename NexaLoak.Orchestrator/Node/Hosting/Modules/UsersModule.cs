using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Users;
using NexaLoak.Orchestrator.Features.Users.Transfer;
using NexaLoak.Orchestrator.Features.Vpn.Accounts;
using NexaLoak.Orchestrator.Features.Vpn.Connections;
using NexaLoak.Orchestrator.Features.Vpn.Impact;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Hosting.Modules;

/// <summary>VPN users and their device limits.</summary>
internal sealed class UsersModule : IFeatureModule
{
    /// <inheritdoc/>
    public void AddServices(NodeBuilder node)
    {
        node.OnEveryNode(services =>
            services.AddSingleton<UserService>().AddSingleton<DeviceLimitGaps>().AddSingleton<UserImport>().AddSingleton<ImportUploads>()
        );
        if (node.Configuration.Vpn.Run is not VpnRun.Elsewhere)
        {
            node.OnEveryNode(
                services =>
                    services
                        .AddSingleton<OpenSessions>()
                        .AddSingleton<EngineLoad>()
                        .AddSingleton<RunningUsers>()
                        .AddController<DeviceWatch>(),
                StartOrder.DeviceLimits
            );
            node.OnVoters(services =>
                services
                    .AddSingleton<IStatusSource>(all => new UserAccessCensus(all.GetRequiredService<ImpactCheck>().Stable))
                    .AddSingleton<IStatusSource>(all => new OldLinkCensus(all.GetRequiredService<ImpactCheck>().Stable))
                    .AddSingleton<IStatusSource, UnmanagedAccess>()
            );
        }
    }

    /// <inheritdoc/>
    public void MapVoterRoutes(IEndpointRouteBuilder routes)
    {
        routes.MapUsers();
        routes.MapDevices();
        routes.MapPlans();
        routes.MapUserTransfer();
    }
}
