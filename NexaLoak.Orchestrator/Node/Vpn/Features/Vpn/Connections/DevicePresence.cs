using NexaLoak.Orchestrator.Protos;
using Key = (ulong User, uint Device);

namespace NexaLoak.Orchestrator.Features.Vpn.Connections;

/// <summary>Decides which devices this server reports, and which it refuses. It does no I/O, and is not thread-safe.</summary>
/// <remarks>
/// The fleet refuses the oldest devices of a user who has too many, for as long as a server reports them. A refused device that is in use
/// stays in the report, so it cannot come back as the newest. A silent one, such as a phone's previous address, leaves it at once.
/// A refusal takes effect only after <see cref="Tolerance"/>, because a phone that changes networks uses both for a while.
/// </remarks>
internal sealed class DevicePresence
{
    /// <summary>Time between two updates.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    /// <summary>After this long without traffic, a device makes room for a refused one.</summary>
    public static readonly TimeSpan MaxSilence = TimeSpan.FromSeconds(15);

    /// <summary>How long a device is refused at most.</summary>
    public static readonly TimeSpan RefusalPeriod = TimeSpan.FromMinutes(2);

    /// <summary>How long a user may have too many devices, unless one of them was refused lately.</summary>
    public static readonly TimeSpan Tolerance = TimeSpan.FromSeconds(30);

    // When a device of each user was last refused while it was in use.
    private readonly Dictionary<ulong, TimeSpan> _refusedAt = [];

    // Since when each user has had too many devices.
    private Dictionary<ulong, TimeSpan> _excessSince = [];

    // For how many updates in a row each device has counted; 0 for one that was seen, but does not count.
    private Dictionary<Key, int> _ages = [];
    private Dictionary<Key, (TimeSpan Since, bool IsInUse)> _refusals = [];

    /// <summary>Takes in the present situation.</summary>
    /// <param name="uses">The devices that the engine serves or has just served.</param>
    /// <param name="refused">The devices that the fleet refuses.</param>
    /// <param name="now">The time, on a monotonic clock.</param>
    public (HashSet<Key> Reported, HashSet<Key> Refused) Update(IEnumerable<DeviceUse> uses, IEnumerable<Key> refused, TimeSpan now)
    {
        HashSet<ulong> wasOverLimit = [.. _refusals.Keys.Select(device => device.User)];
        _refusals = Lasting([.. refused], now).ToDictionary(device => device, device => _refusals.GetValueOrDefault(device, (now, false)));
        HashSet<ulong> overLimit = [.. _refusals.Keys.Select(device => device.User)];
        HashSet<ulong> madeRoom = [];
        Dictionary<Key, int> ages = [];
        foreach (DeviceUse use in uses)
        {
            (Key device, TimeSpan idle) = ((use.User, use.Device), TimeSpan.FromMilliseconds(use.IdleMs));
            bool counts = false;
            if (_refusals.TryGetValue(device, out (TimeSpan Since, bool IsInUse) refusal))
            {
                _refusals[device] = (refusal.Since, refusal.IsInUse || idle < Interval);
            }
            else if (!_ages.TryGetValue(device, out int age))
            {
                counts = use.IsOpen;
            }
            else if (age == 0 || !overLimit.Contains(use.User))
            {
                counts = age == 0 ? idle < Interval : idle < MaxSilence || (use.IsOpen && !_excessSince.ContainsKey(use.User));
            }
            else
            {
                // An older device that has been silent since the newest one came is probably the same phone.
                counts = idle < (age > 2 && !wasOverLimit.Contains(use.User) ? Interval : MaxSilence);
                madeRoom.UnionWith(counts ? [] : [use.User]);
            }

            ages[device] = counts ? _ages.GetValueOrDefault(device) + 1 : 0;
        }

        _ages = ages;

        // A refusal that outlasts the silence is that of a device in use on another server.
        foreach (Key device in _refusals.Keys.Where(device => _refusals[device].IsInUse || now - _refusals[device].Since > MaxSilence))
        {
            _refusedAt[device.User] = now;
        }

        Key[] current = [.. _refusals.Keys.Where(device => now - _refusals[device].Since < RefusalPeriod)];
        return (
            [.. ages.Keys.Where(device => ages[device] > 0), .. current.Where(device => _refusals[device].IsInUse)],
            [.. current.Where(device => !madeRoom.Contains(device.User))]
        );
    }

    private IEnumerable<Key> Lasting(Key[] refused, TimeSpan now)
    {
        _excessSince = refused
            .Select(device => device.User)
            .Distinct()
            .ToDictionary(user => user, user => _excessSince.GetValueOrDefault(user, now));
        Array.ForEach([.. _refusedAt.Keys.Where(user => now - _refusedAt[user] >= RefusalPeriod)], user => _refusedAt.Remove(user));
        return refused.Where(device => now - _excessSince[device.User] >= Tolerance || _refusedAt.ContainsKey(device.User));
    }
}
