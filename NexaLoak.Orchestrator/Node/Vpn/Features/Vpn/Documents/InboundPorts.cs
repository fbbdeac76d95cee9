using System.Globalization;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Features.Vpn.Firewall;
using NexaLoak.Orchestrator.Features.Vpn.Merging;

namespace NexaLoak.Orchestrator.Features.Vpn.Documents;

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
    public static Func<int, bool> In(JsonObject root, string network = "tcp")
    {
        (int? First, int? Last)[] ranges =
        [
            .. root.Items("inbounds").OfType<JsonObject>().Where(inbound => PublicPorts.NetworksOf(inbound).Contains(network))
                .SelectMany(inbound => $"{inbound["port"]}".Split(',')).Select(range => range.Split('-'))
                .Select(ends => (Parse(ends[0]), Parse(ends[^1]))),
        ];
        return Contains;

        // It runs for each socket of the machine, so it allocates nothing.
        bool Contains(int port)
        {
            foreach ((int? first, int? last) in ranges)
            {
                if (first <= port && port <= last)
                {
                    return true;
                }
            }

            return false;
        }
    }

    private static int? Parse(string text) => int.TryParse(text, CultureInfo.InvariantCulture, out int port) ? port : null;
}
