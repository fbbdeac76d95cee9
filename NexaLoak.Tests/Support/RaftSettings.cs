using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Raft.Transport.Grpc.Hosting;

namespace NexaLoak.Tests.Support;

internal static class RaftSettings
{
    /// <summary>The options that a host gets from these settings.</summary>
    public static RaftHostOptions Bind(Dictionary<string, string?> settings)
    {
        var services = new ServiceCollection();
        services.AddRaft(new ConfigurationBuilder().AddInMemoryCollection(settings).Build().GetSection("Raft"));
        using ServiceProvider provider = services.BuildServiceProvider();
        return provider.GetRequiredService<IOptions<RaftHostOptions>>().Value;
    }
}
