using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using Raft.Core.Groups;
using Raft.Core.Hosting;
using Raft.Core.Node;
using Raft.Core.StateMachine;
using Raft.Core.Transport;

namespace Raft.Transport.Grpc.Hosting;

/// <summary>Lets a hosted node run many groups.</summary>
public static class RaftGroupExtensions
{
    // Every group may queue a heartbeat for a peer on each tick.
    private const int QueuedMessagesPerGroup = 16;

    /// <summary>
    /// Adds <see cref="RaftGroups"/> to the services, in place of <c>UseStateMachine</c>. <see cref="IRaft"/> is then the node of the group
    /// catalog, and its members are those of all groups. The storage must keep groups, as with <c>UseFasterGroupStorage</c>.
    /// </summary>
    /// <typeparam name="T">
    /// A synchronous or asynchronous state machine. Each group has its own. The constructor may ask for singleton services and for the
    /// <see cref="GroupContext"/>.
    /// </typeparam>
    /// <param name="builder">The node.</param>
    /// <param name="sessions">See <see cref="RaftGroupSetup.Sessions"/>.</param>
    /// <exception cref="ArgumentException">The type is not a state machine.</exception>
    public static IRaftBuilder UseGroups<[DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] T>(
        this IRaftBuilder builder,
        bool sessions = false
    )
        where T : class
    {
        if (!typeof(T).IsAssignableTo(typeof(IStateMachine)) && !typeof(T).IsAssignableTo(typeof(IAsyncStateMachine)))
        {
            throw new ArgumentException($"{typeof(T).Name} must implement IStateMachine or IAsyncStateMachine.");
        }

        bool takesContext = typeof(T)
            .GetConstructors()
            .Any(static constructor =>
                constructor.GetParameters().Any(static parameter => parameter.ParameterType == typeof(GroupContext))
            );
        return builder.UseGroups(
            (services, group) => ActivatorUtilities.CreateInstance<T>(services, takesContext ? [group] : []),
            sessions
        );
    }

    /// <summary>Adds <see cref="RaftGroups"/> with state machines from a factory, which may choose a type by the group's name.</summary>
    /// <param name="builder">The node.</param>
    /// <param name="create">See <see cref="RaftGroupSetup.CreateStateMachine"/>.</param>
    /// <param name="sessions">See <see cref="RaftGroupSetup.Sessions"/>.</param>
    /// <exception cref="InvalidOperationException">The node has groups or a state machine already.</exception>
    public static IRaftBuilder UseGroups(
        this IRaftBuilder builder,
        Func<IServiceProvider, GroupContext, object> create,
        bool sessions = false
    )
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(create);
        IServiceCollection services = builder.Services;
        RequireStateMachines(services, 0);
        services
            .AddOptions<RaftHostOptions>()
            .PostConfigure(MakeRoomInQueues)
            .Validate(
                static options => !options.StopWhenRemoved,
                "Raft:StopWhenRemoved cannot be used with groups: a removed node must run until every group has removed it. Turn it off."
            );
        services.AddSingleton<GroupCatalog>();
        services.AddSingleton<IStateMachine>(static provider => provider.GetRequiredService<GroupCatalog>());
        services.AddSingleton(provider =>
        {
            RequireStateMachines(services, 1);
            return ShareTransport(provider);
        });
        services.AddSingleton(static provider => new CatalogTransport(
            provider.GetRequiredService<SharedTransport>().CreateTransport(default)
        ));
        services.AddSingleton(provider => new GroupMachines(group => create(provider, group), sessions));
        services.AddSingleton(CreateGroups);
        services.AddHostedService<RaftGroupsService>();
        return builder;
    }

    /// <summary>Adds a health check by <see cref="RaftGroups.GetHealth"/>. The check <c>AddRaft</c> covers the catalog.</summary>
    /// <param name="checks">The application's health checks.</param>
    /// <param name="name">The name of the check.</param>
    /// <param name="limits">The thresholds for each group; <c>null</c> for the defaults.</param>
    public static IHealthChecksBuilder AddRaftGroups(
        this IHealthChecksBuilder checks,
        string name = "raft-groups",
        RaftHealthLimits? limits = null
    )
    {
        ArgumentNullException.ThrowIfNull(checks);
        return checks.Add(
            new HealthCheckRegistration(name, services => new Check(services.GetRequiredService<RaftGroups>(), limits), null, tags: null)
        );
    }

    private static void RequireStateMachines(IServiceCollection services, int count)
    {
        if (services.Count(static service => service.ServiceType == typeof(IStateMachine)) != count)
        {
            throw new InvalidOperationException(
                "Call UseGroups once, and without UseStateMachine or UseSessions: group 0 runs the catalog."
            );
        }
    }

    private static void MakeRoomInQueues(RaftHostOptions options)
    {
        if (options.Transport.MaxQueuedMessages == new GrpcTransportOptions().MaxQueuedMessages)
        {
            options.Transport.MaxQueuedMessages = Math.Max(
                options.Transport.MaxQueuedMessages,
                options.Groups.MaxGroups * QueuedMessagesPerGroup
            );
        }
    }

    private static SharedTransport ShareTransport(IServiceProvider provider)
    {
        RaftHostOptions options = provider.GetRequiredService<IOptions<RaftHostOptions>>().Value;
        return new SharedTransport(
            provider.GetService<IRaftTransport>() ?? throw Lacks("transport, such as UseGrpcTransport"),
            time: provider.GetService<TimeProvider>(),
            logger: provider.GetService<ILogger<SharedTransport>>()
        )
        {
            // The rest of the queue is for small appends, forwarded commands and heartbeats.
            MaxInflightBytes = Math.Min(options.Groups.MaxInflightBytes, options.Transport.MaxQueuedBytes / 2),
        };
    }

    private static RaftGroups CreateGroups(IServiceProvider provider)
    {
        (Func<GroupContext, object> create, bool sessions) = provider.GetRequiredService<GroupMachines>();
        RaftHostOptions options = provider.GetRequiredService<IOptions<RaftHostOptions>>().Value;
        return new RaftGroups(
            new RaftGroupSetup
            {
                CatalogNode = provider.GetRequiredService<IRaft>(),
                Catalog = provider.GetRequiredService<GroupCatalog>(),
                Transport = provider.GetRequiredService<SharedTransport>(),
                Storage = provider.GetService<IGroupStorage>() ?? throw Lacks("storage for groups, such as UseFasterGroupStorage"),
                CreateStateMachine = create,
                Node = RaftServices.NodeOptions(options),
                Options = options.Groups,
                Sessions = sessions,
                Time = provider.GetService<TimeProvider>() ?? TimeProvider.System,
                Loggers = provider.GetService<ILoggerFactory>() ?? NullLoggerFactory.Instance,
            }
        );
    }

    private static InvalidOperationException Lacks(string what) => new($"The Raft node lacks a {what}; call it on what AddRaft returns.");

    private sealed class Check(RaftGroups groups, RaftHealthLimits? limits) : IHealthCheck
    {
        public Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default) =>
            Task.FromResult(
                groups.GetHealth(limits) switch
                {
                    { State: RaftHealthState.Unhealthy, Reason: var reason } => HealthCheckResult.Unhealthy(reason),
                    { State: RaftHealthState.Degraded, Reason: var reason } => HealthCheckResult.Degraded(reason),
                    _ => HealthCheckResult.Healthy(),
                }
            );
    }
}
