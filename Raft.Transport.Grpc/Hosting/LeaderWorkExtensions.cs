using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.DependencyInjection;
using Raft.Core.Node.Leading;

namespace Raft.Transport.Grpc.Hosting;

/// <summary>Runs leader work as a hosted service.</summary>
public static class LeaderWorkExtensions
{
    /// <summary>
    /// Registers the work as a singleton, and runs it whenever this node leads. A failure is logged and retried, unless
    /// <see cref="LeaderWork.IsFatal"/> accepts it: then the application stops with exit code 1.
    /// </summary>
    public static IServiceCollection AddLeaderWork<[DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] TWork>(
        this IServiceCollection services)
        where TWork : LeaderWork
        => services.AddSingleton<TWork>().AddHostedService<LeaderWorkService<TWork>>();
}
