using System.Text.Json.Nodes;

namespace NexaLoak.Orchestrator.Xray.Config;

/// <summary>Checks that a VPN config serves the port that the health checks test.</summary>
internal static class InboundPorts
{
    /// <summary>A further line for the operator; empty when an inbound has the port. It is no error: a proxy may listen there.</summary>
    /// <param name="root">The config, with its placeholders filled in.</param>
    /// <param name="port">The value of <c>vpn.port</c>.</param>
    public static string WarnUnlessServed(JsonObject root, int port) => In(root)(port)
        ? ""
        : $"no inbound listens on TCP port {port} (vpn.port). Unless another program does, every server will count as down. "
            + "Give one TCP inbound \"port\": \"${port}\".";

    /// <summary>Tells whether an inbound of the config listens on a port of <c>tcp</c> or <c>udp</c>.</summary>
    public static Func<int, bool> In(JsonObject root, string network = "tcp") =>
        Among([.. root.Inbounds.SelectMany(inbound => inbound.Ports).Where(range => range.Protocol == network)]);

    /// <summary>The same for some ranges.</summary>
    public static Func<int, bool> Among(PortRange[] ranges)
    {
        return Contains;

        // It runs for each socket of the machine, so it allocates nothing.
        bool Contains(int port)
        {
            foreach (PortRange range in ranges)
            {
                if (range.Contains(port))
                {
                    return true;
                }
            }

            return false;
        }
    }
}
