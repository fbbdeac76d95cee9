using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Raft.Core.Hosting;
using Raft.Core.StateMachine;
using Raft.Core.Transport;
using Raft.Transport.Grpc.Security;

namespace Raft.Transport.Grpc.Hosting;

/// <summary>Registers the components of a node that <see cref="RaftServices"/> added.</summary>
public static class RaftBuilderExtensions
{
    /// <summary>
    /// Connects the node to its peers over gRPC. The transport runs its own server at <see cref="RaftHostOptions.Listen"/>, in any .NET
    /// host, and shares no middleware, limits or addresses with the application.
    /// </summary>
    /// <param name="builder">The node.</param>
    /// <param name="configure">Changes limits and timeouts after the configuration was read.</param>
    public static IRaftBuilder UseGrpcTransport(this IRaftBuilder builder, Action<GrpcTransportOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        IServiceCollection services = builder.Services;
        if (configure is not null)
        {
            services.Configure<RaftHostOptions>(options => configure(options.Transport));
        }

        services.AddSingleton(static provider => CreatePart(provider, LoadCredentials));
        services.AddSingleton(static provider => CreatePart(provider, CreateTransport));
        services.AddSingleton<IRaftTransport>(static provider => provider.GetRequiredService<GrpcRaftTransport>());
        services.AddSingleton<RaftServer>();
        return builder;
    }

    /// <summary>Registers the state machine as a singleton, which the application may also resolve by its own type.</summary>
    public static IRaftBuilder UseStateMachine<[DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] T>(this IRaftBuilder builder)
        where T : class, IStateMachine
    {
        ArgumentNullException.ThrowIfNull(builder);
        builder.Services.AddSingleton<T>();
        builder.Services.AddSingleton<IStateMachine>(static provider => provider.GetRequiredService<T>());
        return builder;
    }

    /// <summary>The node's credentials, or <c>null</c> if it uses plaintext.</summary>
    internal static PeerAuthentication? Credentials(IServiceProvider provider, RaftHostOptions options)
        => RaftHostOptionsValidator.IsPlaintext(options) ? null : provider.GetRequiredService<PeerAuthentication>();

    /// <summary>The host creates these parts before the node, and a command needs none of them.</summary>
    private static T CreatePart<T>(IServiceProvider provider, Func<IServiceProvider, T> create)
    {
        provider.GetService<HostCommands>()?.Run();
        return StartRefusals.Create(() => create(provider));
    }

    private static GrpcRaftTransport CreateTransport(IServiceProvider provider)
    {
        RaftHostOptions options = provider.GetRequiredService<IOptions<RaftHostOptions>>().Value;
        return new GrpcRaftTransport(
            options.Self(),
            options.Peers(),
            Credentials(provider, options),
            options.Transport,
            provider.GetService<ILogger<GrpcRaftTransport>>(),
            provider.GetService<TimeProvider>());
    }

    private static PeerAuthentication LoadCredentials(IServiceProvider provider)
    {
        RaftHostOptions options = provider.GetRequiredService<IOptions<RaftHostOptions>>().Value;
        if (RaftHostOptionsValidator.IsPlaintext(options))
        {
            throw new InvalidOperationException("The node has no certificate, because it uses plaintext.");
        }

        ITlsGate? gate = provider.GetService<ITlsGate>();
        var authentication = PeerAuthentication.Load(
            new CredentialFiles(options.Tls.Certificate!, options.Tls.Key!, options.Tls.Authority!)
            {
                IgnoreExpiry = options.Tls.IgnoreExpiry,
            },
            provider.GetService<ILogger<GrpcRaftTransport>>(),
            provider.GetService<TimeProvider>(),
            options.Tls.Revoked);
        authentication.Gate = gate;
        return authentication;
    }
}
