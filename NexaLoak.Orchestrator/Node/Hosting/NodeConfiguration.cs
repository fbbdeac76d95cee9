using System.Net;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Bans.Connections;
using NexaLoak.Orchestrator.Features.Edge;
using NexaLoak.Orchestrator.Features.Health;
using NexaLoak.Orchestrator.Features.Membership.Voting;
using NexaLoak.Orchestrator.Features.Mesh;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Providers.Dns.Cloudflare;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Hosting;

/// <summary>All that one node needs to know to run, checked.</summary>
internal sealed record NodeConfiguration
{
    /// <summary>The file it was read from.</summary>
    public required string File { get; init; }

    /// <summary>The lowest level that is logged.</summary>
    public LogLevel LogLevel { get; init; } = LogLevel.Information;

    /// <summary>Id of the cluster.</summary>
    public required string Cluster { get; init; }

    /// <summary>This node; one of <see cref="Members"/>.</summary>
    public required MemberConfiguration Self { get; init; }

    /// <summary>Every node of the cluster, in the file's order.</summary>
    public required IReadOnlyList<MemberConfiguration> Members { get; init; }

    /// <summary>The address that the domain announces for this node.</summary>
    public required IPAddress Address { get; init; }

    /// <summary>How the node came by <see cref="Address"/>; <c>null</c> in a configuration that is as its file says.</summary>
    public SavedAddress? SavedAddress { get; init; }

    /// <summary>The IPv6 address that the domain announces beside it; <c>null</c> for none.</summary>
    public IPAddress? Ipv6 { get; init; }

    /// <summary>Where the server stands, as the operator calls it; empty when he does not say.</summary>
    public string Country { get; init; } = "";

    /// <summary>Who rents the server out, as the operator calls him; empty when he does not say.</summary>
    public string Provider { get; init; } = "";

    /// <summary>Folder in the machine's memory, for what must not outlive it.</summary>
    public required string RuntimeDirectory { get; init; }

    /// <summary>When another server takes over a vote.</summary>
    public VotingOptions Voting { get; init; } = new();

    /// <summary>Whether this node, as a voter, gives a rebooted exit node its state without asking a majority.</summary>
    public bool BootstrapsExitsWithoutQuorum { get; init; }

    /// <summary>What a server that joins has in common with this one.</summary>
    public required JsonObject Shared { get; init; }

    /// <summary>The VPN service on <see cref="Address"/>.</summary>
    public required VpnSettings Vpn { get; init; }

    /// <summary>What the node learns from its users' connections.</summary>
    public ConnectionSettings Connections { get; init; } = new();

    /// <summary>This server's part in the mesh.</summary>
    public OwnMeshSettings Mesh { get; init; } = new();

    /// <summary>Folder of everything the node must not forget.</summary>
    public required string DataDirectory { get; init; }

    /// <summary>File with the certificates that are locked out, as the fleet said last.</summary>
    public string RevocationFile => Path.Combine(DataDirectory, "revoked.pem");

    /// <summary>Where the node serves its status over HTTP.</summary>
    public required IPEndPoint Api { get; init; }

    /// <summary>A name by which browsers may ask for the dashboard, beside addresses; empty for none.</summary>
    public string ApiName { get; init; } = "";

    /// <summary>Certificate and key with which the API is served; <c>null</c> for plain HTTP.</summary>
    public ApiTls? ApiTls { get; init; }

    /// <summary>Whether everybody who can connect to the API may see how the fleet is.</summary>
    public bool IsApiOpen { get; init; } = true;

    /// <summary>How it leads users on to other servers; <c>null</c> when it does not.</summary>
    public EdgeSettings? Edge { get; init; }

    /// <summary>Raft's port, timing and snapshots.</summary>
    public required RaftConfiguration Raft { get; init; }

    /// <summary>The node's credentials inside the cluster.</summary>
    public required TlsConfiguration Tls { get; init; }

    /// <summary>The service's domain.</summary>
    public required CloudflareSettings Dns { get; init; }

    /// <summary>How the nodes watch each other, and when one counts as crashed.</summary>
    public required HealthOptions Detection { get; init; }

    /// <summary>The configuration for a role. An entry server runs the edge proxy on the VPN port, in place of the engine.</summary>
    public NodeConfiguration For(Standing standing) => !standing.IsEntry ? this : this with
    {
        Vpn = Vpn with { Run = VpnRun.Elsewhere },
        Edge = EdgeSettings.ForEntry(Edge, Address, Vpn.Port),
    };

    /// <summary>The directory for files that identify users. An exit node keeps them in memory, never on disk.</summary>
    public string PrivateDirectory(bool isVoter) => isVoter ? DataDirectory : RuntimeDirectory;
}
