using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Protos;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Health.Checks;

/// <summary>Tracks, for one leadership, which servers have not received a change of the users. Not thread-safe.</summary>
internal sealed class UserLag(Contacts contacts, TimeSpan limit, TimeProvider time)
{
    /// <summary>The fault of such a server.</summary>
    public static readonly CheckFault Fault = new(CheckStage.Users, "the node has not received a user change");

    // The oldest change that each server lacks.
    private readonly Dictionary<string, Change> _pending = new(StringComparer.Ordinal);
    private FleetUsers? _users;

    /// <summary>The servers that have lacked a change for too long.</summary>
    public IReadOnlySet<string> Observe(FleetView view, RaftStatus status)
    {
        FleetData fleet = view.Fleet;
        bool hasChanged = _users is not null && !GrantSameAccess(_users, fleet.Users);
        foreach (string gone in _pending.Keys.Where(name => !HasUsers(fleet, name)).ToArray())
        {
            _pending.Remove(gone);
        }

        foreach (FleetNode node in fleet.Nodes.Values.Where(node => node.RaftId != status.Id.Value && HasUsers(fleet, node.Name)))
        {
            if (_pending.TryGetValue(node.Name, out Change? change) && HasReceived(node, change, status))
            {
                _pending.Remove(node.Name);
            }

            // A new leader takes over the verdicts of the last one.
            bool isInherited = _users is null && fleet.ChecksOf(node.Name).Fault == Fault;
            if (hasChanged || isInherited)
            {
                _pending.TryAdd(node.Name, new Change(view.AppliedIndex, time.GetTimestamp(), isInherited ? TimeSpan.Zero : limit));
            }
        }

        _users = fleet.Users;
        FleetNode[] live = [.. fleet.Nodes.Values.Where(node => node.Health != NodeHealth.Crashed)];
        HashSet<string> late =
        [
            .. live.Select(node => node.Name)
                .Where(name => _pending.GetValueOrDefault(name) is { } change && time.GetElapsedTime(change.Noticed) >= change.Limit),
            .. live.Where(node => HasReceivedNothing(node, status) && HasUsers(fleet, node.Name)).Select(node => node.Name),
        ];

        // If most servers lag, the leader's side is at fault, and outdated users are better than no servers.
        return 2 * late.Count > live.Length ? new HashSet<string>() : late;
    }

    private static bool HasUsers(FleetData fleet, string server) =>
        fleet.ChecksOf(server).Results.Any(result => result.Target == CheckResult.Users);

    private static bool GrantSameAccess(FleetUsers one, FleetUsers other) =>
        other.ChangesSince(one).All(user => user is ({ } before, { } after) && AccessOf(before) == AccessOf(after));

    private static (string, string, bool, long, long) AccessOf(FleetUser user) =>
        (new ServedUser(user.Id, user).Credentials, user.Groups, user.IsOff, user.ExpiresUnixMs, user.UsedUpUntilUnixMs);

    // Being heard is not enough for a voter: its messages may arrive while the leader's do not. An exit node's session works both ways.
    private bool HasReceived(FleetNode node, Change change, RaftStatus status) =>
        status.Peers.FirstOrDefault(peer => peer.Id.Value == node.RaftId) is { } peer
            ? (peer.Applied ?? peer.Match) >= change.Index
            : contacts.Since(node.RaftId) < time.GetElapsedTime(change.Noticed);

    // A new leader cannot tell which changes such a voter lacks, and no other finding names a voter that is heard.
    private bool HasReceivedNothing(FleetNode node, RaftStatus status) =>
        status.LeadingFor >= limit
        && node.Control == ControlState.Reachable
        && status.Peers.Any(peer => peer.Id.Value == node.RaftId && peer is { Match: 0, SinceContact: not null });

    private sealed record Change(ulong Index, long Noticed, TimeSpan Limit);
}
