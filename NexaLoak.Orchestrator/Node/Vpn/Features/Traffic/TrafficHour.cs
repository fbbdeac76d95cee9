using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Traffic;

/// <summary>What has passed through this server in one hour.</summary>
internal sealed class TrafficHour
{
    private readonly Dictionary<ulong, (ulong Up, ulong Down)> _users = [];
    private ulong _up;
    private ulong _down;

    /// <summary>Whether there is nothing in it.</summary>
    public bool IsEmpty => _users.Count == 0 && _up == 0 && _down == 0;

    /// <summary>Adds what a user has sent and received. 0 is a user whom the fleet does not know.</summary>
    public void Add(ulong user, ulong up, ulong down)
    {
        (_up, _down) = (_up + up, _down + down);
        if (user != 0)
        {
            (ulong Up, ulong Down) before = _users.GetValueOrDefault(user);
            _users[user] = (before.Up + up, before.Down + down);
        }
    }

    /// <summary>Adds what was written by <see cref="Take"/>.</summary>
    public void Add(TrafficPart part)
    {
        (_up, _down) = (_up + part.Up, _down + part.Down);
        ulong user = 0;
        for (int i = 0; i < part.Users.Count; i++)
        {
            user += part.Users[i];
            (ulong Up, ulong Down) before = _users.GetValueOrDefault(user);
            _users[user] = (before.Up + part.UsersUp[i], before.Down + part.UsersDown[i]);
        }
    }

    /// <summary>Takes out some users. The sums stay here.</summary>
    public TrafficHour Split(IEnumerable<ulong> users)
    {
        var taken = new TrafficHour();
        foreach (ulong user in users)
        {
            if (_users.Remove(user, out (ulong Up, ulong Down) passed))
            {
                taken._users[user] = passed;
            }
        }

        return taken;
    }

    /// <summary>Takes out as many users as there is room for, and the sums with the first of them.</summary>
    public TrafficPart Take((uint Hour, bool IsBeforeReset) slot, ref int room)
    {
        TrafficPart part = ToPart(slot, room);
        (_up, _down) = (0, 0);
        ulong user = 0;
        foreach (ulong step in part.Users)
        {
            _users.Remove(user += step);
        }

        room -= part.Users.Count;
        return part;
    }

    /// <summary>The sums, and the users with the lowest numbers.</summary>
    public TrafficPart ToPart((uint Hour, bool IsBeforeReset) slot, int maxUsers)
    {
        var part = new TrafficPart { Hour = slot.Hour, IsBeforeReset = slot.IsBeforeReset, Up = _up, Down = _down };
        ulong[] users = [.. _users.Keys];
        Array.Sort(users);
        ulong last = 0;
        foreach (ulong user in users.Take(maxUsers))
        {
            part.Users.Add(user - last);
            part.UsersUp.Add(_users[user].Up);
            part.UsersDown.Add(_users[user].Down);
            last = user;
        }

        return part;
    }
}
