using System.Net;

namespace NexaLoak.Orchestrator.Up.Preflight;

/// <summary>A server that the operator has named, with its place in the fleet.</summary>
internal sealed record PlannedServer(ServerFacts Facts, string Name, IPAddress Address)
{
    /// <summary>Whether it has no node yet.</summary>
    public bool IsNew => Facts.Node is null;

    /// <summary>Whether the package is to be installed: it is new, or <c>apt remove</c> has left only its node's files.</summary>
    public bool NeedsInstallation => IsNew || Facts.Has("unit-missing");

    /// <summary>Whether it is new and founds the fleet.</summary>
    public bool Founds { get; init; }

    /// <summary>Whether the fleet has accepted it once, but the answer never arrived. That member must be removed first.</summary>
    public bool IsHalfJoined { get; init; }

    /// <summary>Whether it is a member that the fleet lists at another address.</summary>
    public bool HasMoved { get; init; }

    /// <summary>The IPv6 address that a new server publishes; <c>null</c> for none.</summary>
    public IPAddress? Ipv6 { get; init; } = PublicAddress.Ipv6Of(Facts);

    /// <summary>The VPN port that a new server gets.</summary>
    public int VpnPort { get; init; } = FleetPorts.Vpn;

    /// <summary>The ports that other machines connect to.</summary>
    public IReadOnlyList<int> Ports => FleetPorts.Public(VpnPort);

    /// <summary>Those on which a test can listen. A panel keeps the VPN port until the last moment.</summary>
    public IEnumerable<int> FreePorts => Ports.Where(port => Facts.ListenerOn(port) is null);

    /// <summary>Whether it has a node that does not run.</summary>
    public bool IsStopped => !IsNew && !Facts.Has("active");

    /// <summary>Whether its address is on one of its interfaces.</summary>
    public bool HasAddress => Facts.Interfaces.Contains(Address);
}
