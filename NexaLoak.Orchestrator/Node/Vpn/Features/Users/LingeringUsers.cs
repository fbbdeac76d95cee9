using System.Net;
using NexaLoak.Orchestrator.Features.Vpn.Accounts;

namespace NexaLoak.Orchestrator.Features.Users;

/// <summary>
/// Finds the users who still have open requests long after they lost access. Hysteria2 authenticates only once per connection, and a
/// disconnect misses a client that changes its port, or that sends only UDP, which Xray does not log. No I/O, and not thread-safe.
/// </summary>
internal sealed class LingeringUsers
{
    // A disconnected client's requests stay open until QUIC's idle timeout of 30 s.
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(60);

    private static readonly TimeSpan Retention = TimeSpan.FromHours(1);

    // A pause between requests does not restart the grace.
    private readonly Dictionary<OnlineUser, (TimeSpan Since, bool IsDropped)> _seen = [];

    /// <summary>The addresses to drop now. Other users may share one, so it is returned only once an hour for each user.</summary>
    /// <param name="online">The users who have open requests.</param>
    /// <param name="hasAccess">Whether the engine accepts a label.</param>
    /// <param name="now">The time, on a monotonic clock.</param>
    public HashSet<IPAddress> Update(IEnumerable<OnlineUser> online, Func<string, bool> hasAccess, TimeSpan now)
    {
        foreach ((OnlineUser user, (TimeSpan since, _)) in _seen)
        {
            if (now - since > Retention || hasAccess(user.Label))
            {
                _seen.Remove(user);
            }
        }

        HashSet<IPAddress> due = [];
        foreach (OnlineUser user in online.Where(user => !hasAccess(user.Label)))
        {
            if (!_seen.TryAdd(user, (now, false)) && _seen[user] is (var since, false) && now - since >= Grace)
            {
                _seen[user] = (since, true);
                due.Add(user.Address);
            }
        }

        return due;
    }
}
