using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.ControlChannel.Exit;

/// <summary>Collects the parts in which a voter sends users, so that the node never acts on half a list. Not thread-safe.</summary>
internal sealed class ReceivedUsers
{
    private List<FleetUser> _saved = [];
    private List<string> _removed = [];

    /// <summary>Drops the parts received so far.</summary>
    public void Clear() => (_saved, _removed) = ([], []);

    /// <summary>Moves the users out of a message.</summary>
    /// <returns>The users after it: the same instance as <paramref name="known"/> unless a complete change has arrived.</returns>
    public FleetUsers Take(SessionNews news, FleetUsers known)
    {
        UsersChange? change = news.UsersPart ?? news.Users;
        _removed.AddRange(change?.Removed ?? []);
        foreach (FleetUser user in (news.Extract?.Users?.Users ?? change?.Saved ?? []).Select(FleetUser.From))
        {
            // A new session repeats all users, and a second copy of each would double the memory.
            _saved.Add(known.Users.TryGetValue(user.Name, out FleetUser? old) && old == user ? old : user);
        }

        if (news.Extract is null)
        {
            return known;
        }

        IEnumerable<string> gone = news.Extract.Users is null ? _removed : known.Users.Keys.Except(_saved.Select(user => user.Name));
        FleetUsers users = known.Remove(gone).Set(_saved);
        (news.Extract.Users, news.Users) = (null, null);
        Clear();
        return users;
    }
}
