using System.Text;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Users;

namespace NexaLoak.Orchestrator.Features.Vpn.Accounts;

/// <summary>Identifies the set of credentials that are let in, at the cost of the changes since the last call. Not thread-safe.</summary>
internal sealed class ServedUsersDigest
{
    private (FleetUsers Users, long UnixMs) _known = (FleetUsers.None, 0);
    private ulong _digest;

    /// <summary>The digest at a time; 0 if nobody is let in.</summary>
    public ulong Of(FleetUsers users, long nowUnixMs)
    {
        foreach ((string label, _) in users.AccessChangesSince(_known.Users, _known.UnixMs, nowUnixMs))
        {
            _digest ^= RowDigest.Of(Encoding.UTF8.GetBytes(label));
        }

        _known = (users, nowUnixMs);
        return _digest;
    }
}
