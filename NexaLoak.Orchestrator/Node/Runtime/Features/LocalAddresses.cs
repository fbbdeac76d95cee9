using System.Globalization;
using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using NexaLoak.Orchestrator.Fleet.Membership.Addresses;

namespace NexaLoak.Orchestrator.Features;

/// <summary>The addresses that the operating system reports.</summary>
internal sealed class LocalAddresses : ILocalAddresses
{
    private const string Ipv6Table = "/proc/net/if_inet6";
    private const int DiscardPort = 9;

    // IFA_F_TEMPORARY and IFA_F_DADFAILED.
    private const int UnusableFlags = 0x01 | 0x08;

    /// <summary>Whether a socket can listen at an address.</summary>
    public static bool Contain(IReadOnlyList<LocalAddress> local, IPAddress address) =>
        IPAddress.IsLoopback(address) || local.Any(one => one.Address.Equals(address));

    /// <summary>The address from which the kernel would send to a destination; <c>null</c> without a route. It sends nothing.</summary>
    public static IPAddress? SourceFor(IPAddress destination)
    {
        try
        {
            using var socket = new Socket(destination.AddressFamily, SocketType.Dgram, ProtocolType.Udp);
            socket.Connect(destination, DiscardPort);
            return ((IPEndPoint)socket.LocalEndPoint!).Address;
        }
        catch (SocketException)
        {
            return null;
        }
    }

    /// <summary>The configured IPv6 address, or the public one that has replaced it; empty if none is configured.</summary>
    public static string Ipv6For(IPAddress? configured, ILocalAddresses machine)
    {
        if (configured is null)
        {
            return "";
        }

        IReadOnlyList<LocalAddress> local = machine.Read();
        IEnumerable<string> others =
            from one in local
            where one.Address.AddressFamily == AddressFamily.InterNetworkV6 && AddressRanges.IsPublic(one.Address)
            orderby one.HasGateway descending
            select one.Address.ToString();
        return (Contain(local, configured) ? null : others.FirstOrDefault()) ?? configured.ToString();
    }

    /// <inheritdoc/>
    public IReadOnlyList<LocalAddress> Read()
    {
        HashSet<IPAddress> unusable =
        [
            .. from line in File.Exists(Ipv6Table) ? File.ReadAllLines(Ipv6Table) : []
            let fields = line.Split(' ', StringSplitOptions.RemoveEmptyEntries)
            where (int.Parse(fields[4], NumberStyles.HexNumber, CultureInfo.InvariantCulture) & UnusableFlags) != 0
            select new IPAddress(Convert.FromHexString(fields[0])),
        ];
        return
        [
            .. from device in NetworkInterface.GetAllNetworkInterfaces()
            let properties = device.GetIPProperties()
            from unicast in properties.UnicastAddresses
            let address = new IPAddress(unicast.Address.GetAddressBytes())
            where !unusable.Contains(address)
            select new LocalAddress(
                address,
                properties.GatewayAddresses.Any(gateway => gateway.Address.AddressFamily == address.AddressFamily)
            ),
        ];
    }
}
