using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Api.Access;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Compatibility.ApiV1;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Bans.Page;
using NexaLoak.Orchestrator.Features.ControlChannel;
using NexaLoak.Orchestrator.Features.ControlChannel.Exit;
using NexaLoak.Orchestrator.Features.Membership.Registration;
using NexaLoak.Orchestrator.Features.Mesh;
using NexaLoak.Orchestrator.Features.Relays;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Sealing;

namespace NexaLoak.Orchestrator.Hosting;

/// <summary>Says what a server is made of that does not vote: it has no log, no token, no port for the others, and knows the fleet by what the voters tell it.</summary>
internal static partial class ExitNodeServices
{
    /// <summary>Puts the server together. Nothing is opened yet.</summary>
    public static WebApplication Build(NodeConfiguration configuration, Standing standing, LogFormat logFormat)
    {
        WebApplicationBuilder builder = CommonServices.CreateBuilder(configuration, standing, logFormat);
        var site = new ExitSite(configuration.Self.Name, configuration.Tls.Authority, configuration.Tls.Key, configuration.RevocationFile);
        IEnumerable<KnownVoter> configured = configuration.Members.Where(member => member != configuration.Self && member.Fleet is not null)
            .Select(member => new KnownVoter(member.Name, member.Id.Value, member.Fleet!));
        builder.Services
            .AddSingleton(_ => SealKey.In(configuration.DataDirectory))
            .AddSingleton(all => new VoterList(configuration.DataDirectory, configured, all.GetRequiredService<AuxiliaryFiles>()))
            .AddSessions(site, configuration.Self.Id.Value)
            .AddSingleton(all => new VoterCalls(
                configuration.Tls.Authority, configuration.Tls.Key, configuration.RevocationFile,
                () => all.GetRequiredService<VoterList>().Current.Select(voter => voter.Place)))
            .AddSingleton<IPackageSource, PackageFetcher>()
            .AddSingleton(new MeetingPlace(configuration.Tls.Authority, configuration.Dns.Zone, configuration.Dns.Resolver))
            .AddSingleton<ISubscriptions, RemoteSubscriptions>()
            .AddDescribing(all => ActivatorUtilities.CreateInstance<ProfileReader>(all, configuration, false).Read);
        WebApplication app = builder.Build();
        if (configuration.Edge is not null)
        {
            LogNoDoor(app.Logger);
        }

        return app;
    }

    /// <summary>Adds the routes.</summary>
    public static void Map(WebApplication app)
    {
        app.UsePage();
        app.UseOlderPaths();
        app.UseProblemDetails();
        app.UseRouting();
        app.UseGate();
        app.MapStatus();
        app.MapVpn();
        app.MapRelayWish();
        app.MapMeshMessages();
        app.MapApiV1();
    }

    // It may have lost its vote, and has to serve its own users all the same.
    [LoggerMessage(LogLevel.Error, "This server does not vote, so it does not know where to lead users, and is no front door. Take 'edge' out of its configuration, or let it vote with 'nexaloak admit'.")]
    private static partial void LogNoDoor(ILogger logger);
}
