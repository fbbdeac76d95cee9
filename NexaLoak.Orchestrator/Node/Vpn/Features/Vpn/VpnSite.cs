using System.Net;
using System.Net.NetworkInformation;
using System.Security.Cryptography;
using System.Text;
using NexaLoak.Orchestrator.Xray.Server;

namespace NexaLoak.Orchestrator.Features.Vpn;

/// <summary>The server that a VPN service runs on.</summary>
/// <param name="Node">Name of the node.</param>
/// <param name="Address">The address that the domain announces for it.</param>
/// <param name="Folder">Folder of the node's configuration file, where files lie that a document names.</param>
/// <param name="DataDirectory">Folder of what the node must not forget.</param>
/// <param name="Members">Where the voters are.</param>
internal sealed record VpnSite(string Node, IPAddress Address, string Folder, string DataDirectory, IReadOnlyList<IPAddress> Members)
{
    // Reserved for documentation, so only the default route leads there.
    private static readonly IPAddress Internet = IPAddress.Parse("192.0.2.1");

    /// <summary>Folder in the machine's memory, for what must not outlive it.</summary>
    public string RuntimeDirectory { get; init; } = DataDirectory;

    /// <summary>The node's directory on disk. Unlike <see cref="DataDirectory"/>, it is the same for a voter and an exit node.</summary>
    public string StateDirectory { get; init; } = DataDirectory;

    /// <summary>Tells this node's abstract sockets from those of other nodes on the same machine.</summary>
    public string LocalId => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(StateDirectory)))[..16];

    /// <summary>The Unix socket on which the node serves the observers' page.</summary>
    public string Page { get; init; } = "";

    /// <summary>The Unix socket at which a service that runs takes other users; empty when it takes them by a restart only.</summary>
    public string UsersSocket { get; init; } = "";

    /// <summary>The Unix socket to which the service hands whoever is no user of it; empty for none.</summary>
    public string GateSocket { get; init; } = "";

    /// <summary>The Unix socket of the node's TLS site; empty if this server cannot run the site.</summary>
    public string SiteSocket { get; init; } = "";

    /// <summary>The Unix socket of the same site without TLS.</summary>
    public string SiteHttpSocket { get; init; } = "";

    /// <summary>The service's domain.</summary>
    public string Domain { get; init; } = "";

    /// <summary>Folder for copies of the engine; empty for none.</summary>
    public string EngineFolder { get; init; } = "";

    /// <summary>File for what has passed and was not counted by the fleet yet. It names no user, only numbers.</summary>
    public string TrafficFile { get; init; } = Path.Combine(DataDirectory, "traffic");

    /// <summary>Whether the server knows its own part of the fleet's state only.</summary>
    public bool IsExit { get; init; }

    /// <summary>Whether the server runs the edge proxy.</summary>
    public bool RunsEdgeProxy { get; init; }

    /// <summary>Returns the UUID with which the server checks its own engine; empty for none.</summary>
    public Func<string> CheckUser { get; init; } = () => "";

    /// <summary>Reads the addresses of the machine itself: it may get more at any time.</summary>
    public Func<IReadOnlyList<IPAddress>> Machine { get; init; } = InterfaceAddresses;

    /// <summary>Its sockets, for the engine's config.</summary>
    public ServerSockets Sockets => new(LocalId, Page, UsersSocket, GateSocket, SiteSocket, SiteHttpSocket, RuntimeDirectory);

    /// <summary>Derives the check user's UUID from the node's private key on first use, so it is stable, and unknown to others.</summary>
    public static Func<string> CheckUserFrom(string keyFile)
    {
        string? user = null;
        return () =>
            user ??= new Guid(HMACSHA256.HashData(File.ReadAllBytes(keyFile), "nexaloak check user"u8).AsSpan(0, 16)).ToString();
    }

    /// <summary>Whether an address is on one of the server's interfaces, but is not the source of its default route.</summary>
    public bool IsSecondary(string address) =>
        IPAddress.Parse(address) is var parsed
        && !IPAddress.IsLoopback(parsed)
        && Machine().Contains(parsed)
        && LocalAddresses.SourceFor(Internet)?.Equals(parsed) is false;

    /// <summary>Where this server reaches its own ports. Behind a cloud's NAT, that is not its public address.</summary>
    public IPAddress ReachableAs(string address) =>
        IPAddress.Parse(address) is var own && (IPAddress.IsLoopback(own) || Machine().Contains(own)) ? own : IPAddress.Loopback;

    private static IReadOnlyList<IPAddress> InterfaceAddresses() =>
    [
        .. NetworkInterface.GetAllNetworkInterfaces()
            .SelectMany(one => one.GetIPProperties().UnicastAddresses)
            .Select(one => new IPAddress(one.Address.GetAddressBytes())),
    ];
}
