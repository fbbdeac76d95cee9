using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Access;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Relays;
using NexaLoak.Orchestrator.Protos;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Relays;

/// <summary>The operation by which an exit node declares that it is behind NAT.</summary>
internal static class NatOperations
{
    private static readonly TimeSpan SendTimeout = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    // The leader opens a relay within a second.
    private static readonly TimeSpan RelayTimeout = TimeSpan.FromSeconds(5);

    public static readonly ApiOperation<NatRequest, NatResponse> RequestRelays = new(
        RelayOperations.Json,
        "requestRelays",
        "POST /relay-requests",
        Scopes.Admin,
        "Declare that this exit node is behind NAT, so that other servers relay its traffic. Voters refuse it.",
        RequestAsync
    );

    /// <summary>Adds the route on an exit node.</summary>
    public static void MapRelayWish(this IEndpointRouteBuilder routes) => routes.MapOperations(RequestRelays);

    /// <summary>Adds the route on a voter, where it only explains the refusal.</summary>
    public static void MapRelayRefusal(this IEndpointRouteBuilder routes) => routes.MapOperations(RequestRelays);

    private static async Task<NatResponse> RequestAsync(NatRequest request, RequestContext context)
    {
        if (context.Get<NodeDescription>() is { IsExit: false } voter)
        {
            throw new OperatorException(
                $"{voter.Name} is a voter, so the other servers must be able to reach it. "
                    + "Only an exit node can be behind NAT: run the command there."
            );
        }

        if (request.PreferredRelay is { Length: > 0 } address && !FleetRules.IsAddress(address))
        {
            throw OperatorException.Invalid("The relay's address is not an IPv4 address. Write one such as 203.0.113.7.");
        }

        (IRaft raft, FleetState state) = (context.Get<IRaft>(), context.Get<FleetState>());
        RelayWish? wish = null;
        for (int tries = 0; tries < SendTimeout / RetryDelay; tries++)
        {
            if (raft.Status.IsReady && Self(context.Fleet) is { } known)
            {
                wish = Merge(request, context.Fleet, known);
                if (context.IsDryRun)
                {
                    return ToResponse(wish, context.Fleet);
                }

                // An exit node gets no reply to a command, so it repeats the command until the state shows it.
                context.Get<FleetProposer>().TryForward(new Command { SeekRelays = wish.ToRecord() });
            }

            if (await state.WaitAsync(IsApplied, RetryDelay, context.Cancellation))
            {
                await state.WaitAsync(fleet => IsRelayed(wish!, fleet) is not false, RelayTimeout, context.Cancellation);
                return ToResponse(wish!, context.Fleet);
            }
        }

        throw OperatorException.Unavailable(
            $"The fleet did not accept the request within {SendTimeout.TotalSeconds:0} s. "
                + "Check that it has a leader, and that all servers run the same version."
        );

        FleetNode? Self(FleetData fleet) => fleet.NodeByRaftId(raft.Id.Value);

        bool IsApplied(FleetData fleet) =>
            wish is not null
            && Self(fleet) is { } self
            && !fleet.Server(self).HasPublicAddress
            && fleet.Relays.Wishes.GetValueOrDefault(self.Name) is { } held
            && held.IsSameAs(wish);
    }

    private static RelayWish Merge(NatRequest request, FleetData fleet, FleetNode self)
    {
        RelayWish wish = fleet
            .Relays.Wishes.GetValueOrDefault(self.Name, RelayWish.None)
            .Change(request.PreferredRelay ?? "", request.AddPorts ?? [], request.RemovePorts ?? []);
        return wish.IsValid
            ? wish
            : throw OperatorException.Invalid(
                $"A server can have at most {FleetLimits.RelayedPorts} additional relayed ports, each from 1 to 65535."
            );
    }

    private static bool? IsRelayed(RelayWish wish, FleetData fleet) =>
        wish.Through.Length == 0 ? null : fleet.Relays.Relays.Values.Any(relay => relay.EntryAddress == wish.Through);

    private static NatResponse ToResponse(RelayWish wish, FleetData fleet) =>
        new(wish.Through.Length == 0 ? null : wish.Through, IsRelayed(wish, fleet), [.. wish.Ports]);
}
