using Microsoft.Extensions.DependencyInjection.Extensions;
using NexaLoak.Orchestrator.Api;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.ControlChannel.Takeovers;

/// <summary>The takeover by a standby, and what keeps the old voter from acting afterwards.</summary>
internal static class TakeoverServices
{
    /// <summary>Registers it, and gives every other service the fenced Raft node.</summary>
    public static IServiceCollection AddTakeovers(this IServiceCollection services) =>
        services
            .AddSingleton<IMemberHistories, MemberHistories>()
            .AddSingleton<TakeoverRecord>()
            // The DNS provider needs the fleet's secrets, whose services need the fenced node.
            .AddSingleton(all => new Lazy<TakeoverRecord>(all.GetRequiredService<TakeoverRecord>))
            .AddSingleton(all => ActivatorUtilities.CreateInstance<TakeoverFence>(all, all.GetRequiredService<RaftNode>()))
            .Replace(ServiceDescriptor.Singleton<IRaft, FencedRaft>())
            .AddSingleton<TakeoverService>()
            .AddSingleton<IStatusSource>(all => all.GetRequiredService<TakeoverService>())
            .AddController<TakeoverWatch>()
            .AddController<TakeoverAuditor>()
            .AddController<TakeoverPublisher>();
}
