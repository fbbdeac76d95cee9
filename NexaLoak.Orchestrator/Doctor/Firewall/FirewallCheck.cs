using System.Text.Json;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Mesh;
using NexaLoak.Orchestrator.Hosting;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Doctor.Firewall;

/// <summary>Asks ufw and nftables whether they block a port that this server needs. It can't see a firewall at the provider.</summary>
internal sealed class FirewallCheck : IDoctorCheck
{
    /// <inheritdoc/>
    public string Name => "firewall";

    /// <summary>Evaluates the firewalls, each <c>null</c> if it is not installed: a pure function.</summary>
    public static Finding Evaluate(IReadOnlyList<RequiredPort> ports, bool isRelay, UfwStatus? ufw, NftRuleset? nft)
    {
        List<Finding> problems = [];
        foreach (RequiredPort port in ports)
        {
            if (ufw?.Blocks(port) == true)
            {
                problems.Add(Finding.Wrong($"ufw blocks {port} ({port.Purpose}): run 'ufw allow {port}'."));
            }
            else if (nft?.FindBlockingChain(port) is { } chain)
            {
                string rule = $"nft insert rule {chain} {port.Protocol} dport {port.Number} accept";
                problems.Add(
                    Finding.Wrong($"nftables blocks {port} ({port.Purpose}): run '{rule}', and add the rule to /etc/nftables.conf.")
                );
            }
        }

        if (isRelay && ufw?.BlocksForwarding == true)
        {
            problems.Add(
                Finding.Hint(
                    "ufw drops forwarded packets, so this server can't relay to a banned one: "
                        + "run 'ufw route allow in on eth0 out on eth0', with the name of the public interface."
                )
            );
        }

        return Finding.Combine(problems)
            ?? Finding.Ok(
                ufw?.IsActive == true || nft?.FiltersInput == true
                    ? $"No rule of ufw or nftables is known to block {string.Join(", ", ports)}."
                    : "Neither ufw nor nftables filters incoming IPv4 packets."
            );
    }

    /// <inheritdoc/>
    public async Task<Finding> LookAsync(Patient patient, CancellationToken cancellationToken)
    {
        (string? ufw, string? nft) = (CommandOutput.Locate("ufw"), CommandOutput.Locate("nft"));
        if (ufw is null && nft is null)
        {
            return Finding.Ok("Neither ufw nor nftables is installed.");
        }

        if (!Environment.IsPrivilegedProcess)
        {
            return Finding.Hint("Run the command as root to check the firewall.");
        }

        try
        {
            ServerStatus? self = patient.Status?.Servers?.FirstOrDefault(server => server.Id == patient.Configuration.Self.Name);
            return Evaluate(
                [.. PortsOf(patient, self).DistinctBy(port => port.ToString())],
                HasAsked(patient, NetworkChanges.Forwards),
                ufw is null ? null : new UfwStatus(await CommandOutput.ReadAsync(ufw, ["status", "verbose"], cancellationToken)),
                nft is null ? null : new NftRuleset(await CommandOutput.ReadAsync(nft, ["--json", "list", "ruleset"], cancellationToken))
            );
        }
        catch (Exception error) when (error is OperatorException or JsonException)
        {
            // Many containers may not read their rules, and serve all the same.
            return Finding.Hint($"The firewall was not checked: {error.Message}");
        }
    }

    // The node's last request to root is empty while that part is off.
    private static bool HasAsked(Patient patient, string part) =>
        new FileInfo(Path.Combine(patient.Configuration.DataDirectory, "network", part)) is { Exists: true, Length: > 0 };

    private static IEnumerable<RequiredPort> PortsOf(Patient patient, ServerStatus? self)
    {
        NodeConfiguration node = patient.Configuration;

        // A server that users reach through relays may be behind NAT, and then listens on loopback only.
        if (self is not { Through.Count: > 0 })
        {
            yield return new RequiredPort(node.Vpn.Port, "tcp", "the VPN", IsPublic: true);
        }

        // What the node has last asked root to open. Of a range, the first port stands for all.
        string asked = Path.Combine(node.DataDirectory, "network", NetworkChanges.Ports);
        foreach (PortRange range in File.Exists(asked) ? PortRange.Read(File.ReadLines(asked).Take(PortRange.MaxCount)) : [])
        {
            yield return new RequiredPort(range.First, range.Protocol, "the VPN", IsPublic: true);
        }

        if (patient.Votes)
        {
            yield return new RequiredPort(node.Raft.Listen.Port, "tcp", "Raft");
            if (node.Self.Fleet is { } fleet)
            {
                yield return new RequiredPort(fleet.Port, "tcp", "exit nodes and joining");
            }

            if (node.Edge is { } edge && !System.Net.IPAddress.IsLoopback(edge.Listen.Address))
            {
                yield return new RequiredPort(edge.Listen.Port, "tcp", "the edge proxy", IsPublic: true);
            }
        }

        if (HasAsked(patient, NetworkChanges.Mesh))
        {
            yield return new RequiredPort(MeshAddresses.LinkPort, "udp", "the mesh");
        }
    }
}
