using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Api.Access;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Access;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Relays;
using NexaLoak.Orchestrator.Protos;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Relays;

/// <summary>Where an operator says on a server that nobody can connect to it from outside.</summary>
internal static class RelayWishEndpoint
{
    private const string Path = "/relays/wish";
    private const string Summary = "Says that nobody can connect to this server from outside, so that others lead its users on.";
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan Again = TimeSpan.FromSeconds(1);

    // The leader makes a relay within a second.
    private static readonly TimeSpan Making = TimeSpan.FromSeconds(5);

    /// <summary>Adds the route of servers that don't vote.</summary>
    public static void MapRelayWish(this IEndpointRouteBuilder routes) => routes.MapCommands(Scopes.Admin).MapPost(Path, SeekAsync).WithSummary(Summary);

    /// <summary>Adds the one that says why a server that votes has none.</summary>
    public static void MapRelayRefusal(this IEndpointRouteBuilder routes) => routes.MapCommands(Scopes.Admin).MapPost(Path, string (NodeDescription self) =>
        throw new OperatorException($"{self.Name} votes, so the others have to reach it. Only a server without a vote can be behind NAT: give the command there.")).WithSummary(Summary);

    private static async Task<string> SeekAsync(string? through, int[]? port, int[]? without, IRaft raft, FleetState state, FleetProposer proposer, CancellationToken cancellation)
    {
        if (through is { Length: > 0 } && !FleetRules.IsAddress(through))
        {
            throw new OperatorException("The address of the server to be reached through is not an IPv4 address, such as 203.0.113.7.");
        }

        RelayWish? wish = null;
        for (int tries = 0; tries < Patience / Again; tries++)
        {
            if (raft.Status.IsReady && Self(state.View.Fleet) is { } known)
            {
                wish = state.View.Fleet.Relays.Wishes.GetValueOrDefault(known.Name, RelayWish.None).Change(through ?? "", port ?? [], without ?? []);
                if (!wish.IsValid)
                {
                    throw new OperatorException($"A server has at most {FleetLimits.RelayedPorts} further ports that are led to, from 1 to 65535.");
                }

                proposer.TryForward(new Command { SeekRelays = wish.ToRecord() });
            }

            if (await state.WaitAsync(fleet => wish is not null && Self(fleet) is { IsBehindNat: true } self && fleet.Relays.Wishes.GetValueOrDefault(self.Name) is { } held && held.IsSameAs(wish), Again, cancellation))
            {
                bool isLed = wish!.Through.Length == 0 || await state.WaitAsync(fleet => fleet.Relays.Relays.Values.Any(relay => relay.EntryAddress == wish.Through), Making, cancellation);
                return Describe(wish, isLed);
            }
        }

        throw new OperatorException($"The fleet did not take it within {Patience.TotalSeconds:0} s. It needs a leader, and the same version on all servers.");

        FleetNode? Self(FleetData fleet) => fleet.NodeByRaftId(raft.Id.Value);
    }

    private static string Describe(RelayWish wish, bool isLed)
    {
        string ports = wish.Ports.IsEmpty ? "" : $", and besides its VPN service {(wish.Ports.Length == 1 ? "port" : "the ports")} {Words.List([.. wish.Ports.Select(port => $"{port}")])}";
        string preferred = wish.Through.Length == 0 ? ""
            : isLed ? $" {wish.Through} leads there, and another one if there is any."
            : $" But none leads others' users on at {wish.Through}: allow it on a server that votes, by 'nexaloak relay serve NAME'. Until then others do, as far as there are any.";
        return $"Users reach this server through others of the fleet from now on{ports}.{preferred} 'nexaloak relay' on a server that votes says through which.";
    }
}
