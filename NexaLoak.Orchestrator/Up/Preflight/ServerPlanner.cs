using System.Net;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Configuration;

namespace NexaLoak.Orchestrator.Up.Preflight;

/// <summary>Decides from the servers' state which one founds the fleet, which ones join, and by which names. A pure function.</summary>
internal static class ServerPlanner
{
    private const string WithoutRecoveryFile =
        " If both are lost, these steps keep all users and their links:"
        + $"\n{Obstacles.Step}1, create a key here: nexaloak backup key backup.key"
        + $"\n{Obstacles.Step}2, set the printed key on a voter: nexaloak backup schedule --public-key PUBLIC_KEY"
        + $"\n{Obstacles.Step}3, save a backup there, and copy it to this machine: nexaloak backup save fleet.backup"
        + $"\n{Obstacles.Step}4, check here that it has your users: nexaloak backup inspect fleet.backup --key backup.key"
        + $"\n{Obstacles.Step}5, only then archive and empty each voter: {PackageLayout.ResetCommand}"
        + $"\n{Obstacles.Step}6, restore it from here: nexaloak up SERVER... --restore fleet.backup --recovery-file backup.key";

    /// <summary>One entry for each server, in the same order.</summary>
    /// <exception cref="OperatorException">A server can't be used.</exception>
    public static IReadOnlyList<PlannedServer> Plan(IReadOnlyList<ServerFacts> servers, KnownFleet fleet)
    {
        ServerFacts? foreign = servers.LastOrDefault(server => !server.Has("busy") && IsForeign(server.Node, fleet));
        IEnumerable<string?> problems = servers.Select(server =>
            ReferenceEquals(server, foreign) ? ProblemOf(server, fleet) + WithoutRecoveryFile : ProblemOf(server, fleet)
        );
        Refuse([.. problems, ServerRequirements.ClockProblemOf(servers)]);
        IPAddress[] addresses = [.. servers.Select(server => server.Node is null ? PublicAddress.Of(server) : Locate(server).Wanted)];
        Refuse(servers.Select((_, index) => Repetition(servers, addresses, index)));

        IPAddress? founder = FounderOf(servers, addresses, fleet);
        HashSet<string> taken =
        [
            // The founder's name stays its own, also after it has left.
            FleetDirectory.Founder,
            .. fleet.UsedNames,
            .. servers.Select(server => server.Node?.Name).OfType<string>(),
            .. (fleet.Status?.Nodes ?? []).Select(node => node.Name),
        ];
        return [.. servers.Zip(addresses, Place).Select(server => server with { VpnPort = fleet.VpnPort })];

        (IPAddress Listed, IPAddress Wanted) Locate(ServerFacts member) => PublicAddress.OfMember(member, fleet.Status, fleet.Profile);

        string TakeName() => Enumerable.Range(1, int.MaxValue).Select(n => $"n{n}").First(taken.Add);

        PlannedServer Place(ServerFacts server, IPAddress address)
        {
            if (server.Node is { } node)
            {
                return new PlannedServer(server, node.Name, address) { HasMoved = !address.Equals(Locate(server).Listed) };
            }

            if (address.Equals(founder))
            {
                return new PlannedServer(server, fleet.IsToBeRestored ? TakeName() : FleetDirectory.Founder, address) { Founds = true };
            }

            IEnumerable<FleetNodeStatus>? unnamed = fleet.Status?.Nodes.ExceptBy(servers.Select(one => one.Node?.Name), member =>
                member.Name
            );
            return unnamed?.FirstOrDefault(member => member.Address == address.ToString()) switch
            {
                null => new PlannedServer(server, TakeName(), address),
                { Api.Length: 0 } unreported => new PlannedServer(server, unreported.Name, address) { IsHalfJoined = true },
                var lost => throw new OperatorException(
                    $"The fleet lists {server.Host} as {lost.Name}, but the server has no node. If you have reinstalled it, "
                        + $"run 'nexaloak servers remove {lost.Name} --delay 0', and then this command again. "
                        + $"If {lost.Name} has moved, name it by its new address too."
                ),
            };
        }
    }

    private static void Refuse(IEnumerable<string?> problems)
    {
        if (problems.OfType<string>().ToArray() is [_, ..] found)
        {
            throw new OperatorException(string.Join('\n', found));
        }
    }

    private static string? ProblemOf(ServerFacts server, KnownFleet fleet) =>
        server.Node switch
        {
            _ when server.Has("busy") =>
                $"Another 'nexaloak up' has been at work on {server.Host} for 15 minutes. Check there whether apt hangs.",
            null => ServerRequirements.ProblemsOf(server, fleet),
            var node when IsForeign(node, fleet) =>
                $"{server.Host} is already the node {node.Name} of the fleet {node.Cluster} for {node.Domain}, whose CA is not in "
                    + $"{fleet.Directory}. To extend that fleet, name its directory with --out, or add --recovery-file.",
            var node when fleet.Status is { Picture.Fresh: true, Servers: not null } status && !Lists(status, node) =>
                $"{server.Host} was removed from the fleet, and still has the files of {node.Name}. "
                    + $"Leave it out, or run '{PackageLayout.ResetCommand}' there to let it join again. {PackageLayout.ResetNote}",
            _ => null,
        };

    private static bool IsForeign(NodeSummary? node, KnownFleet fleet) => node is not null && node.Cluster != fleet.Identity?.Cluster;

    private static bool Lists(NodeStatus status, NodeSummary node) =>
        status.Servers!.Any(member => member.Id == node.Name)
        && status.Nodes.All(member => member.Name != node.Name || member.RaftId == (node.RaftId ?? member.RaftId));

    private static string? Repetition(IReadOnlyList<ServerFacts> servers, IPAddress[] addresses, int index)
    {
        ServerFacts server = servers[index];
        int first = Array.IndexOf(addresses, addresses[index]);
        return servers.Take(index).FirstOrDefault(other => other.One("machine") == server.One("machine")) is { } same
                ? $"{same.Host} and {server.Host} are the same machine. Name each server once."
            : first < index
                ? $"{servers[first].Host} and {server.Host} share the address {addresses[index]}. Each server needs its own: "
                    + "leave one out, and add it later with 'nexaloak node join --behind-nat'."
            : null;
    }

    private static IPAddress? FounderOf(IReadOnlyList<ServerFacts> servers, IPAddress[] addresses, KnownFleet fleet)
    {
        if (fleet.Identity is null || fleet.IsToBeRestored)
        {
            return addresses[0];
        }

        if (fleet.Status is not null || servers.Any(server => server.Node is not null && !server.Has("active")))
        {
            return null;
        }

        if (fleet.IsFounded || fleet.Identity.Founder is null || servers.Any(server => server.Node is not null))
        {
            throw new OperatorException(
                $"The fleet {fleet.Identity.Cluster} exists, but none of its voters answers. "
                    + "Name a running voter too, by its current address. "
                    + $"If all are lost, keep {fleet.Directory}, and rebuild the fleet from its newest backup with --restore. "
                    + "To start a fleet without its users instead, name a new directory with --out."
            );
        }

        return addresses.Contains(fleet.Identity.Founder)
            ? fleet.Identity.Founder
            : throw new OperatorException(
                $"{fleet.Directory} was written for a fleet that begins at {fleet.Identity.Founder}. "
                    + "Name that server too, or a new directory with --out."
            );
    }
}
