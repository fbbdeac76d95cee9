using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Vpn.Paths;

namespace NexaLoak.Orchestrator.Xray.Links;

/// <summary>Relates a server's entries to its checks and closed ports.</summary>
internal static class EntryPorts
{
    extension(ClientServer entry)
    {
        /// <summary>The port as firewalls name it, such as <c>2087/udp</c>.</summary>
        public string PortName => $"{entry.Port}/{(entry.IsDatagram ? "udp" : "tcp")}";

        /// <summary>The check that covers the entry: its own if the path changes how apps connect, otherwise the inbound's.</summary>
        public string CheckName =>
            entry
                is { IsProxied: false, Source: { ServerName: null, Host: null, Path: null, Alpn: null, Fingerprint: null, Fragment: null } }
                ? entry.Source.Inbound
                : PathChecks.NameOf(entry.Source.Inbound, entry.Source.Number);

        /// <summary>Whether the entry leads to a port that is closed on a server.</summary>
        public bool IsClosedOn(ServerPaths server) => !entry.HasFixedHost && server.ClosedPorts.Contains(entry.PortName);
    }
}
