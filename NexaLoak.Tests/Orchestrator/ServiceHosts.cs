using System.Text;
using NexaLoak.Orchestrator.Features.Vpn.Running;

namespace NexaLoak.Tests.Orchestrator;

/// <summary>Gives an engine's host a configuration as text.</summary>
internal static class ServiceHosts
{
    public static Task ConfigureAsync(this IServiceHost host, string configuration, CancellationToken cancellationToken) =>
        host.ConfigureAsync(content => content.Write(Encoding.UTF8.GetBytes(configuration)), cancellationToken);
}
