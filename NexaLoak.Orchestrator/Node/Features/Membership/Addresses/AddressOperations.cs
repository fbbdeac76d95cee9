using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Access;
using NexaLoak.Orchestrator.Fleet.Membership.Addresses;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Protos;
using Raft.Core.Membership;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Membership.Addresses;

/// <summary>The API for addresses that servers cannot detect or report themselves.</summary>
internal static class AddressOperations
{
    public static readonly ApiOperation<ServerAddressList, ServerAddressList> Set = new(
        new AddressJson(ContractJson.CreateOptions()),
        "setServerAddresses",
        "PUT /server-addresses",
        Scopes.Operate,
        "Move servers to new addresses, at which they must answer. It also works while the change leaves the fleet without a leader.",
        SetAsync
    )
    {
        NeedsNoLeader = true,
    };

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(15);

    // A server that is off gives up its address only once it counts as lost. With the default timers, a new leader needs 10 s for that,
    // and then up to two rounds of verification, of 5 s each. The client waits 45 s.
    private static readonly TimeSpan SwapTimeout = TimeSpan.FromSeconds(30);

    private static async Task<ServerAddressList> SetAsync(ServerAddressList request, RequestContext context)
    {
        if (request.Servers.Any(server => server is not { Name.Length: > 0, Address.Length: > 0 }))
        {
            throw new OperatorException("Each server needs a name and an address.") { Error = ApiError.InvalidRequest };
        }

        ServerAddress[] servers = [.. request.Servers.Select(server => new ServerAddress { Name = server.Name, Address = server.Address })];
        FleetData fleet = context.Fleet;
        FleetRequests.Checked(AddressCommands.Request(fleet, servers, default).Reply);
        if (!context.IsDryRun)
        {
            await context.Get<OwnAddress>().PostponeRestartAsync(() => MoveAsync(fleet, servers, context));
        }

        return request;
    }

    private static async Task MoveAsync(FleetData fleet, ServerAddress[] servers, RequestContext context)
    {
        var requests = context.Get<FleetRequests>();
        ServerAddress[] unassigned = await AssignAsync(fleet, servers, context);

        // Before an upgrade is finished, the members register the assigned addresses themselves.
        bool needsRequest = unassigned.Length > 0 || CommandKinds.IsAgreed(fleet, Command.KindOneofCase.RequestAddresses);
        try
        {
            await (needsRequest ? RequestAsync(servers) : Task.CompletedTask);
        }
        catch (OperatorException error)
            when (unassigned.Length > 0 && (error.Error == ApiError.NoLeader || IsLeaderAmong(unassigned, error)))
        {
            throw NotVerified(fleet, unassigned);
        }

        bool isSwap = servers.Any(server => fleet.NodeByAddress(server.Address) is { } owner && owner.Name != server.Name);
        await requests.WaitAsync(now => Remaining(now).Length == 0, isSwap ? SwapTimeout : Timeout, context.Cancellation);
        if (Remaining(context.Fleet) is { Length: > 0 } failed)
        {
            await (needsRequest ? RequestAsync(failed.Select(server => new ServerAddress { Name = server.Name })) : Task.CompletedTask);
            throw NotVerified(fleet, failed);
        }

        // A leader that has moved is still heard, but gets no request.
        bool IsLeaderAmong(ServerAddress[] lost, OperatorException error) =>
            error.Error == ApiError.OutcomeUnknown
            && lost.Any(server => fleet.Nodes[server.Name].RaftId == context.Get<IRaft>().Status.Leader.Value);

        ServerAddress[] Remaining(FleetData now) =>
            [.. servers.Where(server => now.Nodes.GetValueOrDefault(server.Name)?.Address != server.Address)];

        Task RequestAsync(IEnumerable<ServerAddress> wanted) =>
            requests.SendAsync(
                new Command { RequestAddresses = new RequestAddresses { Servers = { wanted } } },
                Timeout,
                context.Cancellation
            );
    }

    /// <summary>Tells the Raft members directly, so that they find each other and elect a leader. Returns the other servers.</summary>
    private static async Task<ServerAddress[]> AssignAsync(FleetData fleet, ServerAddress[] servers, RequestContext context)
    {
        RaftStatus status = context.Get<IRaft>().Status;
        List<ServerAddress> assigned = [];

        // This node comes last: behind NAT, only the others may be able to confirm its address.
        foreach (ServerAddress server in servers.OrderBy(server => fleet.Nodes[server.Name].RaftId == status.Id.Value))
        {
            FleetNode node = fleet.Nodes[server.Name];
            if (
                status.Configuration.Contains(new NodeId(node.RaftId))
                && await context.Get<IMemberAddresses>().TryAssignAsync(node, server.Address, context.Cancellation)
            )
            {
                assigned.Add(server);
            }
        }

        return [.. servers.Except(assigned)];
    }

    private static OperatorException NotVerified(FleetData fleet, ServerAddress[] servers)
    {
        IEnumerable<Message> reasons = servers.SelectMany(server =>
            (Message[])
                [
                    Message.Of("address_not_reached", $"{server.Name:server} could not be verified at {server.Address:address}."),
                    AddressFindings.RemedyFor(fleet, fleet.Nodes[server.Name], server.Address),
                ]
        );
        return new OperatorException(Message.Join(" ", reasons)) { Error = ApiError.Conflict };
    }
}
