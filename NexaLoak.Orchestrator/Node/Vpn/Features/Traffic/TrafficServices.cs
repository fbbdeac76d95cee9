using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Features.Vpn;

namespace NexaLoak.Orchestrator.Features.Traffic;

/// <summary>How a server counts what its users send and receive.</summary>
internal static class TrafficServices
{
    /// <summary>Registers it.</summary>
    public static IServiceCollection AddTraffic(this IServiceCollection services) => services
        .AddSingleton(all => Open(
            all.GetRequiredService<VpnSite>().TrafficFile, all.GetRequiredService<AuxiliaryFiles>(), all.GetRequiredService<TimeProvider>()))
        .AddSingleton<TrafficMeter>()
        .AddController<ResetWatch>()
        .AddController<TrafficReporter>();

    private static TrafficBook Open(string file, AuxiliaryFiles files, TimeProvider time)
    {
        return files.Read(file, Parse) ?? Parse([]);

        TrafficBook Parse(byte[] saved) =>
            new(saved, (ulong)time.GetUtcNow().ToUnixTimeMilliseconds(), content => PrivateFile.Replace(file, content));
    }
}
