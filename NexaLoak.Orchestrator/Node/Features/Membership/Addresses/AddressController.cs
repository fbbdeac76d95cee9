using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership.Addresses;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Protos;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Membership.Addresses;

/// <summary>While this node leads, verifies requested addresses, and moves the servers that answer there.</summary>
internal sealed partial class AddressController(
    IAddressVerifier verifier,
    OwnAddress own,
    IRaft raft,
    FleetState state,
    FleetProposer proposer,
    TimeProvider time,
    ILogger<AddressController> logger
) : LeaderController(raft, time, logger)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.NowAndEvery(Interval).When(state, fleet => Waiting(fleet).Any());

    /// <inheritdoc/>
    protected override async Task ReconcileAsync(ulong term, CancellationToken lost)
    {
        FleetData fleet = state.View.Fleet;
        ServerAddress?[] verified = await Task.WhenAll(Waiting(fleet).Select(node => VerifyAsync(fleet, node, lost)));
        ServerAddress[] wanted = [.. verified.OfType<ServerAddress>()];
        if (await DisplacedAsync(fleet, wanted, lost) is { Count: > 0 } displaced)
        {
            await proposer.ProposeAsync(new Command { RequestAddresses = new RequestAddresses { Servers = { displaced } } }, term, lost);
            wanted = [.. wanted, .. displaced];
        }

        if (AddressCommands.Movable(state.View.Fleet, wanted) is { Count: > 0 } moves)
        {
            await proposer.ProposeAsync(new Command { MoveServers = new MoveServers { Servers = { moves } } }, term, lost);
            foreach (ServerAddress move in moves)
            {
                LogMoved(move.Name, move.Address);
            }
        }

        fleet = state.View.Fleet;
        ServerAddress[] expired =
        [
            .. Waiting(fleet).Where(node => HasExpired(fleet, node)).Select(node => new ServerAddress { Name = node.Name }),
        ];
        if (expired.Length > 0)
        {
            await proposer.ProposeAsync(new Command { RequestAddresses = new RequestAddresses { Servers = { expired } } }, term, lost);
        }
    }

    private static IEnumerable<FleetNode> Waiting(FleetData fleet) => fleet.Nodes.Values.Where(node => node.Requested is not null);

    // A voter without a fleet port on its public network cannot be verified there. It holds all secrets, so its word counts.
    private static bool IsTrusted(FleetData fleet, FleetNode node) =>
        node.Requested is { IsOwn: true }
        && fleet.Membership.Voters.Contains(node.RaftId)
        && (
            FleetEndpoints.ReportedBy(node) is not { } port
            || (!AddressRanges.IsPublic(port.Address) && AddressRanges.IsPublic(node.Address))
        );

    private bool HasExpired(FleetData fleet, FleetNode node) =>
        !fleet.Server(node).HasPublicAddress
        || (node.Requested is { IsOwn: false } request && proposer.NowUnixMs - request.SinceUnixMs > AddressRequest.TimeoutMs);

    private async Task<ServerAddress?> VerifyAsync(FleetData fleet, FleetNode node, CancellationToken lost)
    {
        string address = node.Requested!.Address;

        // Behind NAT, the leader may be unable to reach itself. It then has its address from another member, or from its configuration.
        bool runsThere =
            node.RaftId == Raft.Id.Value && address == own.Current && (fleet.Membership.Voters.Count > 1 || own.IsLocalOrConfigured);
        return runsThere || IsTrusted(fleet, node) || await verifier.AnswersAsync(node, address, lost)
            ? new ServerAddress { Name = node.Name, Address = address }
            : null;
    }

    // A lost server has left its address if another key answers there. Until it reports its own, it is listed at the one that is freed.
    private async Task<List<ServerAddress>> DisplacedAsync(FleetData fleet, ServerAddress[] moves, CancellationToken lost)
    {
        List<ServerAddress> displaced = [];
        foreach (ServerAddress move in moves)
        {
            if (
                fleet.NodeByAddress(move.Address) is { } owner
                && fleet.Server(owner).IsLost
                && moves.All(other => other.Name != owner.Name)
                && await verifier.AnswersAsync(fleet.Nodes[move.Name], move.Address, lost)
            )
            {
                FleetNode first = fleet.Nodes[move.Name];
                while (Array.Find(moves, other => other.Address == first.Address) is { } follower)
                {
                    first = fleet.Nodes[follower.Name];
                }

                displaced.Add(new ServerAddress { Name = owner.Name, Address = first.Address });
            }
        }

        return displaced;
    }

    [LoggerMessage(LogLevel.Information, "{Server} has moved to {Address}.")]
    private partial void LogMoved(string server, string address);
}
