using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Traffic;
using NexaLoak.Orchestrator.Fleet.Users;
using static NexaLoak.Orchestrator.Features.Users.Administration.RequestChecks;

namespace NexaLoak.Orchestrator.Features.Users.Administration;

/// <summary>The conditions by which lists and bulk changes select users. Not thread-safe.</summary>
internal sealed class UserFilter
{
    private const int MaxSearchLength = 8_192;

    private readonly List<Predicate<FleetUser>> _conditions = [];

    /// <param name="request">The conditions.</param>
    /// <param name="fleet">The state.</param>
    /// <param name="nowUnixMs">The current time.</param>
    /// <param name="findSubscriber">Finds the user of a subscription token, including those that another panel has signed.</param>
    public UserFilter(ListUsersRequest request, FleetData fleet, long nowUnixMs, Func<string, FleetUser?> findSubscriber)
    {
        Require(request.Search is not { Length: > MaxSearchLength }, $"'search' must have at most {MaxSearchLength} characters.");
        request.State.IfGiven(state => _conditions.Add(user => UserStates.Of(user, nowUnixMs) == state));
        if (request.Group?.Trim().ToLowerInvariant() is { Length: > 0 } group)
        {
            _conditions.Add(user => user.Groups == group || (user.Groups.Length > group.Length && user.Groups.Split(',').Contains(group)));
        }

        if (DaysToMs(request.ExpiringDays, "expiringDays") is { } within)
        {
            _conditions.Add(user => user.ExpiresUnixMs > nowUnixMs && user.ExpiresUnixMs <= nowUnixMs + within);
        }

        if (DaysToMs(request.InactiveDays, "inactiveDays") is { } idle)
        {
            _conditions.Add(user => user.AddedUnixMs <= nowUnixMs - idle && TrafficOf(user).SeenUnixMs <= nowUnixMs - idle);
        }

        request.Online.IfGiven(online => _conditions.Add(user => TrafficOf(user).IsOnline(nowUnixMs) == online));
        request.LowOnData.IfGiven(low => _conditions.Add(user => UserAttention.IsLowOnData(user, fleet.Traffic, nowUnixMs) == low));
        if (request.Search is { } text && UserNames.Fold(text).Length > 0)
        {
            _conditions.Add(new UserSearch(text, FindOwners).Matches);
        }

        UserTraffic TrafficOf(FleetUser user) => fleet.Traffic.Users.GetValueOrDefault(user.Number, UserTraffic.None);

        IEnumerable<FleetUser> FindOwners(string secret) => fleet.Users.OwnersOf(secret).Append(findSubscriber(secret)).OfType<FleetUser>();
    }

    /// <summary>Whether there is no condition, so that every user matches.</summary>
    public bool IsEmpty => _conditions.Count == 0;

    /// <summary>Whether the user meets all conditions.</summary>
    public bool Matches(FleetUser user)
    {
        foreach (Predicate<FleetUser> condition in _conditions)
        {
            if (!condition(user))
            {
                return false;
            }
        }

        return true;
    }
}
