using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using NexaLoak.Orchestrator.Demo.Networks;
using NexaLoak.Orchestrator.Features.Mesh;

namespace NexaLoak.Orchestrator.Demo.Scenarios;

/// <summary>Servers are connected by a mesh. Its ways change under a stream of packets, a link is cut, and the leader dies: the packets arrive all the same. Servers behind routers find each other.</summary>
internal sealed class Mesh : INetworkScenario
{
    private const int Packets = 2_000;
    private static readonly string[] Countries = ["de", "nl", "fi"];
    private static readonly TimeSpan Promised = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Underway = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Look = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(60);

    /// <inheritdoc/>
    public string Name => "mesh";

    /// <inheritdoc/>
    public async Task RunAsync(NetworkFleet fleet, CancellationToken cancellationToken)
    {
        await fleet.FoundAsync(Countries, cancellationToken);
        (NetworkServer first, NetworkServer middle, NetworkServer last) = (fleet.Servers[0], fleet.Servers[1], fleet.Servers[2]);
        await first.CommandAsync(cancellationToken, "mesh", "set", Told($"PeerAliveTimeout={Promised.TotalSeconds}"), "SendPingInterval=1", "TimeoutCheckInterval=0.5", "RecalculateCoolDown=0.5");

        await fleet.ConnectAsync(cancellationToken);
        fleet.Note(await first.CommandAsync(cancellationToken, "mesh", "send", "hello"));
        foreach (NetworkServer other in fleet.Servers.Where(server => server != first))
        {
            await NetworkFleet.ExpectAsync($"{other.Name} shows what was sent", async () => (await other.CommandAsync(cancellationToken, "mesh", "messages")).Contains("hello", StringComparison.Ordinal), Deadline, cancellationToken);
        }

        await ShutAsync(fleet, first, middle, cancellationToken);

        await using var stream = new MeshStream([first.Machine, middle.Machine, last.Machine]);
        await ChangeWaysAsync(fleet, stream, first, middle, last, cancellationToken);
        await CutAsync(fleet, stream, first, middle, last, cancellationToken);
        await OpenRoutersAsync(fleet, first, cancellationToken);
        await KillLeaderAsync(fleet, stream, cancellationToken);
    }

    // Rules that a system reads again know nothing of the mesh, and begin by throwing away all others.
    private static async Task ShutAsync(NetworkFleet fleet, NetworkServer asked, NetworkServer shut, CancellationToken cancellationToken)
    {
        await fleet.World.RunAsync(
            $$"""
            ip netns exec {{shut.Name}} nft -f - <<'NFT'
            flush ruleset
            table inet own {
              chain arrive { type filter hook input priority 0; policy drop; ct state established,related accept; iif lo accept; meta l4proto tcp accept; udp dport 7402 accept; }
            }
            NFT
            """,
            cancellationToken);
        await NetworkFleet.ExpectAsync($"{shut.Name} reports the firewall problem", async () =>
            await NetworkFleet.AskAsync(asked, "mesh", cancellationToken) is { } mesh
                && MeshReport.TroublesOf(mesh).Any(trouble => trouble.Contains(ArrivalWatch.Blocked, StringComparison.Ordinal)),
            Deadline, cancellationToken);
        await fleet.World.RunAsync(
            $"""
            ip netns exec {shut.Name} nft delete table inet own
            timeout {Deadline.TotalSeconds} ip netns exec {shut.Name} sh -c 'until nft list table inet nexaloak-mesh; do sleep 0.1; done' >/dev/null 2>&1
            """,
            cancellationToken);
        await MeshReport.ExpectWholeAsync(asked, Deadline, cancellationToken);
        fleet.Note($"the firewall rules of {shut.Name} were replaced: it reported the dropped traffic, and restored the mesh's rules");
    }

    private static async Task ChangeWaysAsync(NetworkFleet fleet, MeshStream stream, NetworkServer first, NetworkServer middle, NetworkServer last, CancellationToken cancellationToken)
    {
        await first.CommandAsync(cancellationToken, "mesh", "latency", first.Name, last.Name, "500");
        await ExpectWayAsync(first, first, last, middle, cancellationToken);
        await first.CommandAsync(cancellationToken, "mesh", "latency", first.Name, last.Name, "auto");
        await ExpectWayAsync(first, first, last, through: null, cancellationToken);
        await NetworkFleet.ExpectAsync($"{Packets} packets are sent", () => Task.FromResult(stream.Sent >= Packets), Deadline, cancellationToken);
        await ExpectNoLossAsync(fleet, stream, "while their route changed, and changed back", cancellationToken);
    }

    // Neither router lets anybody in, until the server behind it has sent something to the other one.
    private static async Task OpenRoutersAsync(NetworkFleet fleet, NetworkServer asked, CancellationToken cancellationToken)
    {
        NetworkServer one = await fleet.JoinAsync(isBehindNat: true, cancellationToken);
        NetworkServer other = await fleet.JoinAsync(isBehindNat: true, cancellationToken);
        await one.StartAsync();
        await other.StartAsync();
        await ExpectWayAsync(asked, one, other, through: null, cancellationToken);
        fleet.Note($"{one.Name} and {other.Name} are behind NAT, and reach each other directly");

        NetworkServer neighbour = await fleet.JoinBesideAsync(one, cancellationToken);
        await neighbour.StartAsync();
        await ExpectWayAsync(asked, one, neighbour, through: null, cancellationToken);
        fleet.Note($"{one.Name} and {neighbour.Name} are behind the same NAT, and reach each other directly on the local network");
    }

    private static async Task KillLeaderAsync(NetworkFleet fleet, MeshStream stream, CancellationToken cancellationToken)
    {
        string leader = await LeaderAsync(fleet.Servers[0], cancellationToken) ?? throw new DemoException("There is no leader.");
        NetworkServer victim = fleet.Servers.Single(server => server.Name == leader);
        NetworkServer other = fleet.Servers.First(server => server != victim);
        int before = stream.Sent;
        await victim.KillAsync();
        await NetworkFleet.ExpectAsync("another server leads", async () => await LeaderAsync(other, cancellationToken) is { } next && next != leader, Deadline, cancellationToken);
        await ExpectNoLossAsync(fleet, stream, $"while the leader {leader} was killed", cancellationToken, before);
    }

    private static async Task CutAsync(NetworkFleet fleet, MeshStream stream, NetworkServer first, NetworkServer middle, NetworkServer last, CancellationToken cancellationToken)
    {
        stream.ForgetGaps();
        await fleet.World.CutAsync(first.Machine, last.Machine, isOver: false, cancellationToken);
        await NetworkFleet.ExpectAsync("packets stop", () =>
            Task.FromResult(stream.Silence > TimeSpan.FromMilliseconds(200)), Deadline, cancellationToken);
        await NetworkFleet.ExpectAsync("packets flow again in both directions", () =>
            Task.FromResult(stream.Silence < TimeSpan.FromMilliseconds(50)), Deadline, cancellationToken);
        TimeSpan gap = stream.LongestGap;
        fleet.Note(string.Create(
            CultureInfo.InvariantCulture,
            $"the link between {first.Name} and {last.Name} was cut. "
                + $"After {gap.TotalSeconds:0.0} s packets are routed through {middle.Name} in both directions"));
        if (gap > Promised)
        {
            throw new DemoException(Told($"Packets stopped for {gap.TotalSeconds:0.0} s, and the limit is {Promised.TotalSeconds:0} s."));
        }

        // They go on by that way, for the link gets slow when it is back.
        await middle.CommandAsync(cancellationToken, "mesh", "latency", first.Name, last.Name, "500");
        await fleet.World.CutAsync(first.Machine, last.Machine, isOver: true, cancellationToken);
        await ExpectWayAsync(middle, first, last, middle, cancellationToken);
    }

    private static async Task ExpectNoLossAsync(NetworkFleet fleet, MeshStream stream, string meanwhile, CancellationToken cancellationToken, int first = 0)
    {
        int sent = stream.Sent;
        int[] missing;
        int overrun;
        for (long begun = Stopwatch.GetTimestamp(); (missing = stream.FindMissing(first, sent)).Length > (overrun = stream.CountOverrun()); await Task.Delay(Look, cancellationToken))
        {
            if (Stopwatch.GetElapsedTime(begun) > Underway)
            {
                throw new DemoException(Told($"{missing.Length} of {sent - first} packets, or their answers, were lost {meanwhile}: between number {missing[0]} and {missing[^1]}."));
            }
        }

        fleet.Note(string.Create(
            CultureInfo.InvariantCulture,
            $"0 of {sent - first} packets were lost "
                + $"{meanwhile}{(missing.Length > 0 ? $", except for {missing.Length} that this machine was too busy to receive" : "")}"));
    }

    // All servers have to go by it.
    private static Task ExpectWayAsync(NetworkServer asked, NetworkServer from, NetworkServer to, NetworkServer? through, CancellationToken cancellationToken) => NetworkFleet.ExpectAsync(
        $"packets from {from.Name} to {to.Name} go {(through is null ? "directly" : $"through {through.Name}")}",
        async () => await NetworkFleet.AskAsync(asked, "mesh", cancellationToken) is { } mesh && MeshReport.IsCurrent(mesh) && mesh.GetProperty("servers").EnumerateArray().Any(server =>
            server.GetProperty("name").GetString() == from.Name && server.GetProperty("links").EnumerateArray().Any(link =>
                link.GetProperty("to").GetString() == to.Name && link.GetProperty("ms").ValueKind == JsonValueKind.Number
                && link.GetProperty("path").EnumerateArray().Select(hop => hop.GetString()).SequenceEqual(through is null ? [to.Name] : [through.Name, to.Name]))),
        Deadline,
        cancellationToken);

    private static async Task<string?> LeaderAsync(NetworkServer asked, CancellationToken cancellationToken) =>
        await NetworkFleet.AskAsync(asked, "status", cancellationToken) is { } status && status.GetProperty("leader").ValueKind == JsonValueKind.String ? status.GetProperty("leader").GetString() : null;

    private static string Told(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);
}
