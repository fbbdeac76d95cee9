using NexaLoak.Orchestrator.Providers.Clouds.DigitalOcean;
using NexaLoak.Orchestrator.Providers.Clouds.Exec;
using NexaLoak.Orchestrator.Providers.Clouds.Hetzner;
using NexaLoak.Orchestrator.Providers.Clouds.Vultr;

namespace NexaLoak.Orchestrator.Providers.Clouds;

/// <summary>The kinds of providers that the fleet can rent servers from.</summary>
internal static class CloudServices
{
    /// <summary>Registers them.</summary>
    public static IServiceCollection AddClouds(this IServiceCollection services)
    {
        var handler = new SocketsHttpHandler
        {
            UseProxy = false, UseCookies = false, AllowAutoRedirect = false, ConnectCallback = OutgoingSocket.OpenAsync,
        };
        var http = new HttpClient(handler) { Timeout = Timeout.InfiniteTimeSpan };
        http.DefaultRequestHeaders.UserAgent.ParseAdd(OutgoingHttp.UserAgent);
        return services
            .AddSingleton<ICloudReader>(new HetznerReader(http))
            .AddSingleton<ICloudReader>(new DigitalOceanReader(http))
            .AddSingleton<ICloudReader>(new VultrReader(http))
            .AddSingleton<ICloudReader>(new ExecReader());
    }
}
