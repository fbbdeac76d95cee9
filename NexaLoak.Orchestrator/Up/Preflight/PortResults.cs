namespace NexaLoak.Orchestrator.Up.Preflight;

/// <summary>What the connections to a new server have shown. A port is open if any machine has reached it.</summary>
/// <param name="server">The server.</param>
/// <param name="output">The lines that <c>ports.sh</c> has printed on all those machines.</param>
internal sealed class PortResults(PlannedServer server, string output)
{
    private readonly HashSet<string> _lines = [.. output.Split('\n')];

    /// <summary>Whether no port is closed, and none is untested.</summary>
    public bool AreAllOpen => TargetsOf(server).All(IsOpen);

    /// <summary>The targets for <c>ports.sh</c>. Servers use IPv4 between each other.</summary>
    public static IEnumerable<string> TargetsOf(PlannedServer server) =>
        [
            .. server.FreePorts.Select(port => $"{server.Address}/{port}"),
            .. server.Ipv6 is null ? Array.Empty<string>() : [$"{server.Ipv6}/{server.FreePorts.First()}"],
        ];

    /// <summary>Returns the server without an IPv6 address that is closed, and what to tell the operator.</summary>
    /// <param name="isAlone">Whether it is the fleet's only server, which needs only the VPN port.</param>
    /// <exception cref="OperatorException">A port that it needs is closed.</exception>
    public (PlannedServer Server, string Report) Evaluate(bool isAlone)
    {
        int[] closed = [.. server.FreePorts.Where(port => IsClosed($"{server.Address}/{port}"))];
        string ports = $"TCP {(closed.Length == 1 ? "port" : "ports")} {string.Join(", ", closed)}";
        if (closed.Any(port => port == server.VpnPort || !isAlone))
        {
            throw new OperatorException(
                $"Connections from outside to {server.Address} ({server.Facts.Host}) fail on {ports}. Allow them in the server's "
                    + "iptables or nftables rules, and in the provider's firewall. If your rules block only this test, add --no-port-check."
            );
        }

        string ipv4 =
            closed.Length > 0 ? $"open {ports} before you add servers"
            : !IsOpen($"{server.Address}/{server.FreePorts.First()}") ? "the ports could not be tested"
            : isAlone && server is { Facts.IsLocal: true, HasAddress: true } ? "its own firewall passes the ports"
            : "the required ports are open";
        string target = $"{server.Ipv6}/{server.FreePorts.First()}";
        return server.Ipv6 is null ? (server, ipv4)
            : IsClosed(target) && !closed.Contains(server.FreePorts.First())
                ? (server with { Ipv6 = null }, $"{ipv4}; {server.Ipv6} is left out, because connections to it fail")
            : (server, $"{ipv4}; it also gets {server.Ipv6}{(IsOpen(target) ? "" : ", which no other machine here can test")}");
    }

    private bool IsOpen(string target) => _lines.Contains($"open {target}");

    private bool IsClosed(string target) => !IsOpen(target) && _lines.Contains($"closed {target}");
}
