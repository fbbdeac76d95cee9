using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using Raft.Core.Groups;
using Raft.Core.Hosting;
using Raft.Core.Membership;
using Raft.Core.Node;
using Raft.Core.StateMachine;
using Raft.Core.Storage;
using Raft.Core.Transport;

namespace Raft.Transport.Grpc.Hosting;

/// <summary>Adds a Raft node to an application, as the service <see cref="IRaft"/>.</summary>
public static partial class RaftServices
{
    private const string DefaultSection = "Raft";
    private const string NotAheadOfTime = "The section is read by reflection. With Native AOT, configure the node in code.";

    /// <summary>
    /// Adds a node that starts and stops with the application. The section's keys are the properties of <see cref="RaftHostOptions"/>. If
    /// the node fails, it logs the cause and stops the application with exit code 1. A refused start throws; if nothing catches that, the
    /// process prints the reason and exits with code 1.
    /// </summary>
    /// <returns>A builder for the storage, the transport and the state machine.</returns>
    /// <exception cref="InvalidOperationException">The application has a node already.</exception>
    [RequiresUnreferencedCode(NotAheadOfTime)]
    [RequiresDynamicCode(NotAheadOfTime)]
    public static IRaftBuilder AddRaft(this IServiceCollection services, IConfigurationSection section)
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentNullException.ThrowIfNull(section);
        IRaftBuilder builder = AddNode(services, section.Path);

        // Before the section is bound: that ends at the first value that it can't read, and passes over keys that it does not know.
        services.AddSingleton<IConfigureOptions<RaftHostOptions>>(new RaftSectionCheck(section));
        services.Configure<RaftHostOptions>(options => RaftSectionBinder.Bind(section, options));
        services.AddSingleton<IOptionsChangeTokenSource<RaftHostOptions>>(new ConfigurationChangeTokenSource<RaftHostOptions>(section));
        return builder;
    }

    /// <summary>
    /// Adds a node that starts and stops with the application, and is configured in code. It reads only the keys <c>Raft:Inspect</c>,
    /// <c>Raft:Recover</c> and <c>Raft:VerifyBackup</c> from the application's configuration.
    /// </summary>
    /// <inheritdoc cref="AddRaft(IServiceCollection, IConfigurationSection)"/>
    public static IRaftBuilder AddRaft(this IServiceCollection services, Action<RaftHostOptions> configure)
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentNullException.ThrowIfNull(configure);
        IRaftBuilder builder = AddNode(services, DefaultSection);
        services.Configure(configure);
        services.AddOptions<RaftHostOptions>().Configure<IServiceProvider>(static (options, provider) =>
        {
            if (provider.GetService<IConfiguration>() is { } configuration)
            {
                HostCommands.ReadKeys(configuration.GetSection(DefaultSection), options);
            }
        });
        return builder;
    }

    private static RaftBuilder AddNode(IServiceCollection services, string section)
    {
        if (services.Any(static service => service.ServiceType == typeof(RaftNode)))
        {
            throw new InvalidOperationException("AddRaft was called twice; an application hosts one node.");
        }

        StartRefusals.WatchProcess();
        RefusalLoggerFactory.ReplaceStandard(services);
        services.AddSingleton(provider => new HostCommands(provider, section));
        services.AddSingleton<IPostConfigureOptions<RaftHostOptions>>(new HostNodeId(section));
        services.AddSingleton<IValidateOptions<RaftHostOptions>>(new RaftHostOptionsValidator(section));
        services.AddOptions<RaftHostOptions>().ValidateOnStart();
        services.AddSingleton(static provider =>
        {
            RaftHostOptions options = provider.GetRequiredService<IOptions<RaftHostOptions>>().Value;
            return new HostedNode(options.ClusterId!, new NodeId(options.NodeId))
            {
                Beginning = options is { Restore: { } file, Inspect: false }
                    ? new HostedBackup(file, options.Configuration())
                    {
                        Groups = provider.GetService<IGroupStorage>,
                        OnSkipped = () => LogNotRestored(provider.GetService<ILogger<RaftNode>>() ?? NullLogger<RaftNode>.Instance, file),
                    }
                    : null,
                PortableDisk = options.PortableDisk,
                IsInspected = options.Inspect,
            };
        });
        services.AddSingleton(CreateNode);
        services.AddSingleton<IRaft>(static provider => provider.GetRequiredService<RaftNode>());
        services.AddSingleton<InboundCalls>();
        services.AddSingleton<PeerRoutes>();
        services.AddSingleton<NodeDependents>();
        services.AddHostedService<RaftHostedService>();
        return new RaftBuilder(services);
    }

    /// <summary>Converts validated host options to the node's options.</summary>
    /// <param name="options">What was not set stays unset.</param>
    /// <param name="canWait">The storage has the ID that a founder needs in order to wait.</param>
    internal static RaftNodeOptions NodeOptions(RaftHostOptions options, bool canWait = false)
    {
        RaftNodeOptions node = CopyOptions(options);
        node = options.FixedChecksumInterval is { } interval ? node with { ChecksumInterval = interval } : node;
        bool? waits = options.ChosenWaitForAllFounders ?? (canWait && node.Configuration.Members.Count == 1 ? true : null);
        return waits is null ? node : node with { WaitForAllFounders = waits.Value };
    }

    private static RaftNodeOptions CopyOptions(RaftHostOptions options) => new()
    {
        Id = new NodeId(options.NodeId),
        Configuration = options.Configuration(),
        TickInterval = options.TickInterval,
        Raft = options.Consensus,
        Snapshots = options.Snapshots,
        MaxStaleness = options.MaxStaleness,
        AcceptChangedStateUntil = options.AcceptChangedStateUntil,
        ClusterId = options.ClusterId,
        MailboxCapacity = options.MailboxCapacity,
        MailboxBytes = options.MailboxBytes,
        EventCapacity = options.EventCapacity,
        MaxWriteStallTicks = options.MaxWriteStallTicks,
        MaxSlowDiskTicks = options.MaxSlowDiskTicks,
        MaxApplyBacklog = options.MaxApplyBacklog,
        GrowThreadPool = options.GrowThreadPool,
        MaxApplyStallTicks = options.MaxApplyStallTicks,
        StopWhenRemoved = options.StopWhenRemoved,
        StopTimeout = options.StopTimeout,
    };

    internal static IRaftStorage RequireStorage(IServiceProvider provider)
        => Require<IRaftStorage>(provider, "storage, such as UseFasterStorage");

    private static RaftNode CreateNode(IServiceProvider provider)
    {
        provider.GetRequiredService<HostCommands>().Run();
        RaftHostOptions options = provider.GetRequiredService<IOptions<RaftHostOptions>>().Value;
        (IRaftStorage storage, IRaftTransport transport) = StartRefusals.Create(() => OpenParts(provider, options));
        RaftNodeOptions node = NodeOptions(options, canWait: storage.StorageId != 0);

        // The application's constructors run apart from the refusals, so that their bugs keep their stack traces.
        if (provider.GetService<AsyncNodeFactory>() is { } create)
        {
            return StartRefusals.Create(() => create(node, storage, transport));
        }

        IStateMachine machine = provider.GetService<IStateMachine>() ?? new NoStateMachine();
        return StartRefusals.Create(() => new RaftNode(
            node, storage, transport, machine, provider.GetService<TimeProvider>(), provider.GetService<ILogger<RaftNode>>()));
    }

    private static (IRaftStorage, IRaftTransport) OpenParts(IServiceProvider provider, RaftHostOptions options)
    {
        IRaftStorage storage = RequireStorage(provider);
        if (options.Restore is not null && storage.Recovered.IsEmpty)
        {
            throw new InvalidOperationException(
                $"{storage.GetType().Name} does not support {nameof(HostedNode)}.{nameof(HostedNode.Beginning)}, so nothing was restored.");
        }

        return (
            storage,
            provider.GetService<CatalogTransport>()?.Value ?? Require<IRaftTransport>(provider, "transport, such as UseGrpcTransport"));
    }

    private static T Require<T>(IServiceProvider provider, string what)
        where T : class
        => provider.GetService<T>() ?? throw new InvalidOperationException($"The Raft node lacks a {what}; call it on what AddRaft returns.");

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "{File} is not restored, because this node has data. If it was restored earlier, remove the key Restore. "
            + "Otherwise keep the data directory, and start every founding member on a new, empty one")]
    private static partial void LogNotRestored(ILogger logger, string file);
}
