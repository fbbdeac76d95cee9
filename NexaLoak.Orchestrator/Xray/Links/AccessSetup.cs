using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Xray.Links;

/// <summary>Everything that decides which links and subscription URL users are given, and which ones work.</summary>
/// <param name="Template">The VPN config template; empty for none.</param>
/// <param name="Names">The fleet's names, the primary one first.</param>
/// <param name="RealityKey">The value of <c>${reality}</c>.</param>
/// <param name="Engine">The engine.</param>
/// <param name="Users">The users.</param>
internal sealed record AccessSetup(string Template, IReadOnlyList<string> Names, string RealityKey, ServerEngine Engine, FleetUsers Users)
{
    /// <summary>A name that was the primary one, and is held by the users who were added in this period.</summary>
    public (string Name, long SinceUnixMs, long UntilUnixMs) FormerName { get; init; } = ("", 0, 0);

    /// <summary>When the template or the key was last set.</summary>
    public long ChangedUnixMs { get; init; }

    /// <summary>Whether the fleet has an admin URL.</summary>
    public bool HasAdminUrl { get; init; }

    /// <summary>The tags of the reserves that users have moved to, because the other inbounds appear to be blocked.</summary>
    public IReadOnlyList<string> NeededReserves { get; init; } = [];

    /// <summary>Whether any server has an IPv6 address that users are given.</summary>
    public bool HasIpv6 { get; init; }

    /// <summary>The addresses of all servers.</summary>
    public IEnumerable<string> Addresses { get; init; } = [];

    /// <summary>The links that imported users got from their panels.</summary>
    public ImportedLinks Imported { get; init; } = new(FleetData.Empty);

    /// <summary>The address of the server that stands for all.</summary>
    public required string Address { get; init; }

    /// <summary>Its <c>vpn.port</c>.</summary>
    public required int Port { get; init; }

    /// <summary>Whether its node can serve subscriptions.</summary>
    public required bool ServesSubscriptions { get; init; }

    /// <summary>Gives the values of the other placeholders, such as <c>${file:NAME}</c>.</summary>
    public required Func<string, string> Value { get; init; }
}
