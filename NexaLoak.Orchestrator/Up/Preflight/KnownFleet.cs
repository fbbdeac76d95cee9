using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Remote;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Up.Preflight;

/// <summary>What is known of the fleet before any change.</summary>
/// <param name="Directory">The fleet directory, for messages.</param>
/// <param name="Identity">The fleet in that directory; <c>null</c> for none.</param>
/// <param name="IsFounded">Whether the directory or a DNS record shows that the fleet has run.</param>
/// <param name="Status">A voter's status; <c>null</c> if none has answered.</param>
internal sealed record KnownFleet(string Directory, FleetIdentity? Identity, bool IsFounded, NodeStatus? Status)
{
    /// <summary>The names of present and former members, such as the voters that were lost before a restore.</summary>
    public IReadOnlyList<string> UsedNames { get; init; } = [];

    /// <summary>The servers of earlier runs.</summary>
    public IReadOnlyList<FleetServer> Profile { get; init; } = [];

    /// <summary>Whether this run may apply the preset that has reserves.</summary>
    public bool GetsReserves { get; init; }

    /// <summary>The VPN port of new servers.</summary>
    public int VpnPort { get; init; } = FleetPorts.Vpn;

    /// <summary>The public ports of a running fleet's VPN config.</summary>
    public IReadOnlyList<PortRange> ConfigPorts { get; init; } = [];

    /// <summary>The server whose panel this run replaces; <c>null</c> for none.</summary>
    public ServerFacts? PanelServer { get; init; }

    /// <summary>Whether the first server gets the state of a backup.</summary>
    public bool IsToBeRestored { get; init; }
}
