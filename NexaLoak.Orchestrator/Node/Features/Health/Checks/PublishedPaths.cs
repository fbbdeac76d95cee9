using System.Net;
using NexaLoak.Orchestrator.Xray.Links;

namespace NexaLoak.Orchestrator.Features.Health.Checks;

/// <summary>The paths of a server that differ from a plain connection to their inbound.</summary>
/// <param name="Entries">Their links, without credentials. Only those that lead outside the server have a fixed host.</param>
/// <param name="Proxy">The address at which the server reaches its own reverse proxy.</param>
/// <param name="IsBehindNat">Whether a public port may be another one, or none, on the machine itself.</param>
internal sealed record PublishedPaths(IReadOnlyList<ClientServer> Entries, IPAddress Proxy, bool IsBehindNat = false)
{
    public static PublishedPaths None { get; } = new([], IPAddress.Loopback);
}
