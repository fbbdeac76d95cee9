using System.CommandLine;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Commands.Help;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Remote;

namespace NexaLoak.Orchestrator.Commands;

/// <summary><c>nexaloak servers rejoin</c>: brings back the exit nodes that did not follow a recovery or a restore.</summary>
internal static class RejoinCommand
{
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(1);

    // The profile's own choice could be a compromised voter.
    private static readonly Argument<string> Voter = new("VOTER")
    {
        Description = "A voter that you trust: its name in the fleet profile, or [USER@]HOST[:PORT].",
    };

    public static Command Build()
    {
        var command = new Command("rejoin", "Reconnect silent exit nodes to a voter over SSH. Run it on your own machine.") { Voter };
        command.SetAction(RunAsync);
        return command.WithExamples("nexaloak servers rejoin n3", "nexaloak servers rejoin root@203.0.113.9");
    }

    private static async Task<int> RunAsync(ParseResult arguments, CancellationToken cancellation)
    {
        (TextWriter output, TextWriter errors) = (arguments.InvocationConfiguration.Output, arguments.InvocationConfiguration.Error);
        FleetProfile? saved = FleetProfile.Load();
        FleetProfile profile = saved ?? new FleetProfile("", [], null);
        string typed = arguments.GetRequiredValue(Voter);
        FleetServer voter = profile.Servers.FirstOrDefault(server => server.Name == typed)
            ?? new FleetServer(typed, SshTarget.Parse(typed));
        using var fleet = new RemoteFleet(profile with { Servers = [voter] }, errors);
        (StatusClient client, Uri api) = await fleet.OpenStatusAsync(cancellation);
        using StatusClient _ = client;
        NodeStatus status = await client.GetAsync(api, cancellation);
        if (status is { Role: "exit" } or { Ready: false } or { Leader: null })
        {
            throw new OperatorException($"{typed} is not a voter with a leader. Name one that is; 'nexaloak status' there shows it.");
        }

        // No later command may go to a removed server. A voter of another fleet must not empty the profile.
        FleetServer[] members = [.. profile.Servers.Where(server => Find(status, server.Name) is not null)];
        if (members.Contains(voter))
        {
            (profile with { Servers = members }).Save();
        }

        ExitRejoin rejoin = await ExitRejoin.ReadAsync(voter, fleet.Session, status, cancellation);
        FleetNodeStatus[] silent = Silent(status);
        List<string> restarted = [];
        foreach (FleetNodeStatus node in silent)
        {
            try
            {
                await rejoin.ApplyAsync(LoginOf(node, members, voter), cancellation);
                restarted.Add(node.Name);
            }
            catch (OperatorException error)
            {
                errors.WriteLine($"nexaloak: {node.Name}: {error.Message}");
            }
        }

        string[] left = await Polling.UntilAsync<string[]>(
            async () => [.. Silent(await client.GetAsync(api, cancellation)).Select(node => node.Name)],
            names => !names.Intersect(restarted).Any(),
            Timeout,
            cancellation
        );
        if (left.Length > 0)
        {
            throw new OperatorException(
                $"The fleet still has no contact with {Words.List(left)}. After a restore, run 'nexaloak servers confirm'. "
                    + "Otherwise remove each one, and join it as a new server."
            );
        }

        output.WriteLine($"All exit nodes follow {status.Node}." + (silent is [] ? "" : $" Rejoined: {Words.List(restarted)}."));
        return 0;
    }

    private static ServerStatus? Find(NodeStatus status, string name) =>
        status.Servers?.FirstOrDefault(server => server.Id == name && !server.Leaving);

    private static FleetNodeStatus[] Silent(NodeStatus status) =>
        [.. status.Nodes.Where(node => node.Control != "reachable" && Find(status, node.Name) is { Role: "exit" })];

    private static FleetServer LoginOf(FleetNodeStatus node, FleetServer[] members, FleetServer voter) =>
        Array.Find(members, server => server.Name == node.Name && members.Contains(voter))
        ?? (
            node.Address == PrivateAddress.Of(node.RaftId)
                ? throw new OperatorException("It is behind NAT. Add its SSH address to the fleet profile.")
                : new FleetServer(node.Name, voter.Target with { Host = node.Address, Port = null })
        );
}
