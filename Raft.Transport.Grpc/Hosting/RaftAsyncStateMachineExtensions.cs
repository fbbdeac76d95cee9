using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Raft.Core.Hosting;
using Raft.Core.Node;
using Raft.Core.Sessions;
using Raft.Core.StateMachine;

namespace Raft.Transport.Grpc.Hosting;

/// <summary>Gives a hosted node an <see cref="IAsyncStateMachine"/> or an <see cref="IDurableStateMachine"/>.</summary>
public static class RaftAsyncStateMachineExtensions
{
    /// <summary>
    /// Registers the state machine as a singleton, which the application may also resolve by its own type. Call it in place of
    /// <see cref="RaftBuilderExtensions.UseStateMachine"/>. The service provider disposes the state machine after the node has stopped.
    /// </summary>
    public static IRaftBuilder UseAsyncStateMachine<[DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] T>(
        this IRaftBuilder builder
    )
        where T : class, IAsyncStateMachine
    {
        ArgumentNullException.ThrowIfNull(builder);
        builder.Services.AddSingleton<T>();
        return Use(builder, static provider => provider.GetRequiredService<T>());
    }

    /// <summary>
    /// As <see cref="UseAsyncStateMachine"/>, with client sessions: propose commands through the <see cref="RaftClient"/> service.
    /// The state machine may resolve a <see cref="LogClock"/>. Use it on all nodes, and from the first entry of the log on.
    /// </summary>
    public static IRaftBuilder UseAsyncSessions<[DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] T>(
        this IRaftBuilder builder
    )
        where T : class, IAsyncStateMachine
    {
        ArgumentNullException.ThrowIfNull(builder);
        builder.Services.AddSingleton<T>();
        builder.Services.AddSingleton<LogClock>();
        builder.Services.AddSingleton(static provider => new RaftClient(
            provider.GetRequiredService<IRaft>(),
            time: provider.GetService<TimeProvider>()
        ));
        return Use(builder, static provider =>
            AsyncSessionStateMachine.Over(provider.GetRequiredService<T>(), provider.GetRequiredService<LogClock>())
        );
    }

    private static IRaftBuilder Use(IRaftBuilder builder, Func<IServiceProvider, IAsyncStateMachine> resolve)
    {
        builder.Services.AddSingleton(provider => new AsyncMachine(resolve(provider)));
        builder.Services.AddSingleton<AsyncNodeFactory>(static provider =>
        {
            IAsyncStateMachine machine = provider.GetRequiredService<AsyncMachine>().Value;
            return (options, storage, transport) =>
                provider.GetService<IStateMachine>() is null
                    ? new RaftNode(
                        options,
                        storage,
                        transport,
                        machine,
                        provider.GetService<TimeProvider>(),
                        provider.GetService<ILogger<RaftNode>>()
                    )
                    : throw new InvalidOperationException("The Raft node has a synchronous and an asynchronous state machine. Remove one.");
        });
        return builder;
    }
}
