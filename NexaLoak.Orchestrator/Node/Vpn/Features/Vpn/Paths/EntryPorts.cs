using NexaLoak.Orchestrator.Features.Users;
using NexaLoak.Orchestrator.Fleet.Vpn.Paths;

namespace NexaLoak.Orchestrator.Features.Vpn.Paths;

/// <summary>Relates a server's entries to its closed ports.</summary>
internal static class EntryPorts
{
    extension(ClientServer entry)
    {
        /// <summary>The port as firewalls name it, such as <c>2087/udp</c>.</summary>
        public string PortName => $"{entry.Port}/{(entry.IsDatagram ? "udp" : "tcp")}";

        /// <summary>Whether the entry is a reserve that a firewall closes on a server.</summary>
        public bool IsClosedOn(ServerPaths server) =>
            entry is { IsReserve: true, HasFixedHost: false } && server.ClosedPorts.Contains(entry.PortName);
    }
}
