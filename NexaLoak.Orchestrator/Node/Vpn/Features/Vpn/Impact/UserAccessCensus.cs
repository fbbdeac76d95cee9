using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Xray.Links;

namespace NexaLoak.Orchestrator.Features.Vpn.Impact;

/// <summary>
/// Counts the active users to whom the VPN config gives no link. It reads all users only after a change of the config or the engine, and
/// otherwise only those who have changed. Thread-safe.
/// </summary>
/// <param name="stableSetup">Gives the revision whose links users get.</param>
internal sealed class UserAccessCensus(Func<FleetData, AccessSetup> stableSetup) : IStatusSource
{
    private readonly Lock _gate = new();
    private readonly SortedSet<ulong> _withoutLink = [];
    private readonly Dictionary<string, bool> _hasLinkByGroups = new(StringComparer.Ordinal);
    private (ulong Stable, ulong Applied, string Engine, string RunningEngine) _revision;
    private AccessOffer? _offer;
    private FleetUsers _users = FleetUsers.None;
    private long _countedUnixMs;

    /// <inheritdoc/>
    public NodeView AddToView(NodeView own, FleetData fleet)
    {
        if (!own.IsFresh || fleet.Vpn.Version == 0)
        {
            return own;
        }

        lock (_gate)
        {
            // A file that the template names may be missing until this server has applied it. That has a finding of its own.
            (ulong, ulong, string, string) revision = (fleet.Vpn.Version, own.Vpn.DocumentVersion, fleet.Engine.Name, own.Vpn.Engine);
            if (revision != _revision)
            {
                (_offer, _revision, _users) = (AccessOffer.Of(stableSetup(fleet)), revision, FleetUsers.None);
                _withoutLink.Clear();
                _hasLinkByGroups.Clear();
            }

            return _offer is not null && Count(_offer, fleet.Users, own.NowUnixMs) is > 0 and var count
                ? own with
                {
                    UsersWithoutLink = (count, _offer.WhyNoLink(fleet.Users.ByNumber[_withoutLink.Min])),
                }
                : own;
        }
    }

    private int Count(AccessOffer offer, FleetUsers users, long nowUnixMs)
    {
        IEnumerable<FleetUser> due = users.DueBetween(Math.Min(_countedUnixMs, nowUnixMs), Math.Max(_countedUnixMs, nowUnixMs));
        foreach (
            (FleetUser? before, FleetUser? after) in users
                .ChangesSince(_users)
                .Concat(due.Select(user => ((FleetUser?)user, (FleetUser?)user)))
        )
        {
            if (after is not null && after.IsServed(nowUnixMs) && !HasLink(offer, after))
            {
                _withoutLink.Add(after.Number);
            }
            else if (before is not null)
            {
                _withoutLink.Remove(before.Number);
            }
        }

        (_users, _countedUnixMs) = (users, nowUnixMs);
        return _withoutLink.Count;
    }

    private bool HasLink(AccessOffer offer, FleetUser user) =>
        _hasLinkByGroups.TryGetValue(user.Groups, out bool known) ? known : _hasLinkByGroups[user.Groups] = offer.For(user).Length > 0;
}
