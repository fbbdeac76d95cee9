using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Demo.Emulators.Cloudflare;
using NexaLoak.Orchestrator.Demo.Events;
using NexaLoak.Orchestrator.Demo.Observation;
using NexaLoak.Orchestrator.Demo.Processes;
using NexaLoak.Orchestrator.Processes;

namespace NexaLoak.Orchestrator.Demo.Scenarios;

/// <summary>The fleet as scenarios act on it, and the expectations that they share.</summary>
/// <param name="fleet">The servers and what is seen of them.</param>
/// <param name="deletions">Counts the deletions of an address's records that the DNS provider carried out.</param>
internal sealed class ScenarioContext(DemoFleet fleet, Func<string, int> deletions)
{
    private static readonly TimeSpan ElectionPatience = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan ClientInterval = TimeSpan.FromMilliseconds(250);

    /// <summary>The fleet.</summary>
    public DemoFleet Fleet => fleet;

    /// <summary>Lets further servers join.</summary>
    public required Newcomers Newcomers { get; init; }

    /// <summary>Folder of the older build that the servers began with; <c>null</c> when they run this one.</summary>
    public string? From { get; init; }

    /// <summary>The emulated Cloudflare.</summary>
    public required CloudflareEmulator Cloud { get; init; }

    private FleetBoard Board => fleet.Board;

    /// <summary>A server as the leader sees it; <c>null</c> while there is none.</summary>
    public ServerStatus? ServerIn(DemoServer server) => Board.Leader?.Servers?.FirstOrDefault(known => known.Id == server.Name);

    /// <summary>Whether the leader reports a finding with this code.</summary>
    public bool Reports(string code) => Board.Leader?.Problems?.Any(problem => problem.Code == code) is true;

    /// <summary>Waits until a living node leads.</summary>
    public async Task<DemoServer> LeaderAsync(CancellationToken cancellationToken)
    {
        DemoServer? leader = null;
        await ExpectAsync(() => (leader = fleet.Leader) is { IsAlive: true }, ElectionPatience, "no node leads", cancellationToken);
        return leader!;
    }

    /// <summary>
    /// Kills a server: its address has to leave the domain in time, its record deleted once, and no living server's address may leave.
    /// </summary>
    public async Task CrashAsync(DemoServer server, TimeSpan deadline, CancellationToken cancellationToken)
    {
        await LeaveAsync(server, () => KillAsync(server), deadline, cancellationToken);
        await ExpectAsync(() => fleet.Leader is { IsAlive: true }, ElectionPatience, "no node leads", cancellationToken);
    }

    /// <summary>Kills a server, and forgets its last status.</summary>
    public async Task KillAsync(DemoServer server)
    {
        await server.KillAsync();
        Board.SetNode(server.Name, null);
    }

    /// <summary>Lets something happen for which a server's address has to leave the domain in time, its record deleted once.</summary>
    public async Task LeaveAsync(DemoServer server, Func<Task> cause, TimeSpan deadline, CancellationToken cancellationToken)
    {
        int deletedBefore = Deletions(server);
        await cause();
        await ExpectAsync(
            () => !Board.Dns.Contains(server.Address), deadline, $"{server.Address} of {server.Name} is still in DNS", cancellationToken);
        if (Deletions(server) - deletedBefore is not 1 and int times)
        {
            throw new DemoException($"The record of {server.Address} was deleted {times} times instead of once.");
        }
    }

    /// <summary>Waits until a server's address is in the domain.</summary>
    public Task ReturnAsync(DemoServer server, TimeSpan deadline, CancellationToken cancellationToken) => ExpectAsync(
        () => Board.Dns.Contains(server.Address), deadline, $"{server.Address} of {server.Name} is not back in DNS", cancellationToken);

    /// <summary>How many times the DNS provider has deleted the record of a server.</summary>
    public int Deletions(DemoServer server) => deletions(server.Address);

    /// <summary>Starts a user of a server's VPN, who has to get through. Where a listener stands in for the VPN there is none.</summary>
    public async Task ExpectClientAsync(DemoServer server, bool getsThrough, CancellationToken cancellationToken)
    {
        VpnClient? client = await server.StartClientAsync();
        await using (client)
        {
            await ExpectClientAsync(server, client, getsThrough, cancellationToken);
        }
    }

    /// <summary>Requires that a user gets through a server's VPN, or does not.</summary>
    /// <exception cref="DemoException">It is otherwise.</exception>
    public async Task ExpectClientAsync(DemoServer server, VpnClient? client, bool getsThrough, CancellationToken cancellationToken)
    {
        if (client is null)
        {
            return;
        }

        // The process of the client or of the service may have just been started. What must not get through, must not at the first try.
        bool got = await client.GetsThroughAsync(cancellationToken);
        for (int tries = 1; getsThrough && !got && tries < 40; tries++)
        {
            await Task.Delay(ClientInterval, cancellationToken);
            got = await client.GetsThroughAsync(cancellationToken);
        }

        fleet.Report(new ClientEvent(server.Name, got));
        if (got != getsThrough)
        {
            throw new DemoException($"A VLESS client {(got ? "gets" : "does not get")} through the VPN service of {server.Name}.");
        }
    }

    /// <summary>Waits until every server lives and is in the domain, and there is a leader that hears them all.</summary>
    public async Task HealthyAsync(TimeSpan deadline, CancellationToken cancellationToken)
    {
        await ExpectAsync(
            () => fleet.Leader is { IsAlive: true } && fleet.Servers.All(server => server.IsAlive && Board.Dns.Contains(server.Address)),
            deadline, "not every address is back in DNS", cancellationToken);
        await ExpectAsync(() => AllHealthy(Board.Leader), deadline, "the leader does not find every node healthy", cancellationToken);
    }

    /// <summary>Waits until all nodes show the same state at the same index.</summary>
    /// <param name="atLeast">An index that was reached before and so must be part of it.</param>
    /// <param name="deadline">How long it may take.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <returns>The index.</returns>
    public async Task<ulong> EqualStatesAsync(ulong atLeast, TimeSpan deadline, CancellationToken cancellationToken)
    {
        ulong index = 0;
        await ExpectAsync(
            () =>
            {
                // A server that does not vote has a part of the state only.
                StateStatus[] states = [.. Board.Nodes.Values.Where(node => node.Role != "exit").Select(node => node.State)];
                index = states.Length == 0 ? 0 : states[0].AppliedIndex;
                return Board.Nodes.Count == fleet.Servers.Count && states.Distinct().Count() == 1 && index >= atLeast;
            },
            deadline, $"the nodes do not reach the same state at the same index of at least {atLeast}", cancellationToken);
        return index;
    }

    private bool AllHealthy(NodeStatus? leader) =>
        leader is not null
        && leader.Nodes.Count == fleet.Servers.Count
        && leader.Nodes.All(node => node is { Health: "healthy", Control: "reachable" });

    /// <summary>Runs a command of the program as an operator does on a server, and returns what it said.</summary>
    /// <exception cref="DemoException">It failed.</exception>
    public static async Task<string> CommandAsync(CancellationToken cancellationToken, params string[] arguments)
    {
        CommandRun run = await CommandRun.RunAsync(arguments, cancellationToken);
        return run.ExitCode == 0 ? run.Text : throw new DemoException(
            $"'nexaloak {string.Join(' ', arguments.Take(2))} …' failed with {ExitStatus.Describe(run.ExitCode)}: {run.Text}");
    }

    /// <summary>Waits for something that has to come true.</summary>
    /// <exception cref="DemoException">It did not in time.</exception>
    public async Task ExpectAsync(Func<bool> holds, TimeSpan deadline, string otherwise, CancellationToken cancellationToken)
    {
        bool inTime = await Board.WaitAsync(() => fleet.Violation is not null || holds(), deadline, cancellationToken);
        if (fleet.Violation is { } violation)
        {
            throw new DemoException($"{violation}.");
        }

        if (!inTime)
        {
            throw new DemoException(
                $"After {deadline.TotalSeconds:0} s {otherwise} (DNS: {string.Join(" ", Board.Dns)}; answering: "
                    + $"{string.Join(" ", Board.Nodes.Keys.Order(StringComparer.Ordinal))}).");
        }
    }
}
