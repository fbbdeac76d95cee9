using System.Globalization;
using Google.Protobuf;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Mesh;
using NexaLoak.Orchestrator.Fleet.Mesh.Guests;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Mesh.Guests;

/// <summary>Lets machines into the mesh that are no servers of the fleet, and sends them away, when an operator says so.</summary>
internal sealed class GuestService(FleetRequests requests)
{
    // Far from the servers' ids, which are counted from 1.
    private const ulong FirstId = 1_000;

    /// <summary>Lets one in.</summary>
    /// <param name="guest">Who; without an id he gets one, without a key to share one is drawn, and without a gate the server gets him that has the fewest.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <exception cref="OperatorException">It can't be done.</exception>
    public async Task<Guest> AddAsync(AddGuest guest, CancellationToken cancellationToken)
    {
        FleetData fleet = requests.Fleet;
        if (fleet.Guests.TryGetValue(guest.Id, out Guest? known))
        {
            throw new OperatorException($"{known.Name} already has the ID {guest.Id}. Choose another one.")
            {
                Error = ApiError.AlreadyExists,
            };
        }

        guest.Id = guest.Id == 0 ? FleetGuests.FreeId(fleet.Guests, FirstId) : guest.Id;
        guest.SharedKey = guest.SharedKey.IsEmpty ? ByteString.FromBase64(WireGuardKey.Create()) : guest.SharedKey;
        guest.Gate = guest.Gate.Length > 0 ? guest.Gate : Gate(fleet).Name;
        await requests.SendAsync(new Command { AddGuest = guest }, cancellationToken).ConfigureAwait(false);
        return await FindAsync(added => added.Id == guest.Id && added.Key == guest.Key, guest.Name, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Sends one away.</summary>
    /// <exception cref="OperatorException">It can't be done.</exception>
    public Task RemoveAsync(Guest guest, CancellationToken cancellationToken) => requests.SendAsync(
        new Command { RemoveGuest = new RemoveGuest { Id = guest.Id }, ExpectedRevision = Revisions.Of(guest) }, cancellationToken);

    /// <summary>Has one come through another server.</summary>
    /// <exception cref="OperatorException">It can't be done.</exception>
    public async Task<Guest> MoveAsync(Guest guest, string gate, CancellationToken cancellationToken)
    {
        var move = new Command { MoveGuest = new MoveGuest { Id = guest.Id, Gate = gate }, ExpectedRevision = Revisions.Of(guest) };
        await requests.SendAsync(move, cancellationToken).ConfigureAwait(false);
        return await FindAsync(known => known.Id == guest.Id && requests.Fleet.NodeByRaftId(known.Gate)?.Name == gate, guest.Name, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Finds one by name or id.</summary>
    /// <exception cref="OperatorException">There is none.</exception>
    public Guest Find(string name) => requests.Fleet.Guests.Values.FirstOrDefault(guest => guest.Name == name || guest.Id.ToString(CultureInfo.InvariantCulture) == name)
        ?? throw OperatorException.NotFound(
            $"The mesh has no external peer {FleetRules.ToText(name)}. 'nexaloak mesh guests' lists the peers.");

    /// <summary>Chooses the gateway for a new external peer.</summary>
    public static FleetNode Gate(FleetData fleet) => !fleet.Mesh.IsOn
        ? throw new OperatorException("The mesh is off. Enable it with 'nexaloak mesh enable'.")
        : fleet.Nodes.Values.Where(node => fleet.Server(node).CanBeGateway
                && fleet.Mesh.Members.GetValueOrDefault(node.RaftId, MeshMember.Unknown) is { Key.IsEmpty: false, Trouble: "" })
            .MinBy(node => fleet.Guests.Values.Count(guest => guest.Gate == node.RaftId))
            ?? throw new OperatorException("No server has joined the mesh yet. Run 'nexaloak mesh' to see why.");

    // The leader has the answer a moment before this server has the state.
    private async Task<Guest> FindAsync(Func<Guest, bool> isMeant, string name, CancellationToken cancellationToken)
    {
        await requests.WaitAsync(fleet => fleet.Guests.Values.Any(isMeant), TimeSpan.FromSeconds(10), cancellationToken).ConfigureAwait(false);
        return requests.Fleet.Guests.Values.FirstOrDefault(isMeant)
            ?? throw new OperatorException($"This server has not received the change to {name} yet. Check 'nexaloak mesh guests' later.")
            {
                Error = ApiError.OutcomeUnknown,
            };
    }
}
