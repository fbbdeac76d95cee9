using System.Net;

namespace NexaLoak.Orchestrator.Features.Health.Checks;

/// <summary>What the checks need to know beyond the engine's configuration.</summary>
/// <param name="Domain">The name that clients expect in a certificate, unless the inbound has a <c>serverName</c>.</param>
/// <param name="Targets">The URLs to request. Without any, no inbound is checked.</param>
internal sealed record CheckSite(string Domain, IReadOnlyList<Uri> Targets)
{
    /// <summary>Returns the fleet's main name, which takes the place of <see cref="Domain"/>.</summary>
    public Func<string?> MainName { get; init; } = () => null;

    /// <summary>Returns this server's paths.</summary>
    public Func<PublishedPaths> Paths { get; init; } = () => PublishedPaths.None;

    /// <summary>The system's resolver.</summary>
    public Func<string, Task<IPAddress[]>> Resolve { get; init; } = System.Net.Dns.GetHostAddressesAsync;
}
