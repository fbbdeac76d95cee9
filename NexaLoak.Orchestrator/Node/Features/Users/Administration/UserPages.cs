using System.Buffers;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Traffic;
using NexaLoak.Orchestrator.Fleet.Users;
using static NexaLoak.Orchestrator.Features.Users.Administration.RequestChecks;

namespace NexaLoak.Orchestrator.Features.Users.Administration;

/// <summary>Sorts users, and cuts the list into pages.</summary>
internal static class UserPages
{
    public const int DefaultLimit = 100;
    public const int MaxLimit = 1_000;

    /// <summary>The requested page of the matching users, or all of them unless <paramref name="isPaged"/>.</summary>
    public static Page<UserResponse> Read(ListUsersRequest request, UserFilter filter, FleetData fleet, long nowUnixMs, bool isPaged)
    {
        int limit = isPaged ? request.Limit ?? DefaultLimit : int.MaxValue;
        Require(!isPaged || limit is >= 1 and <= MaxLimit, $"The limit must be 1 to {MaxLimit}. Follow nextCursor for more items.");
        Require(request.Offset is not < 0, "'offset' must not be negative.");
        Require(request.Offset is not > 0 || string.IsNullOrEmpty(request.Cursor), "Give either 'cursor' or 'offset'.");
        string? sort = request.Sort == "name" ? null : request.Sort;
        ListPosition? after = string.IsNullOrEmpty(request.Cursor) ? null : ListPosition.FromCursor(request.Cursor, sort);
        int direction = request.Descending is true ? -1 : 1;
        Func<FleetUser, ulong> valueOf = SortValue(sort, fleet.Traffic, nowUnixMs);

        // Users come in order of name, so a key of the sort value and the index breaks ties without comparing strings.
        FleetUser[] users = ArrayPool<FleetUser>.Shared.Rent(fleet.Users.Users.Count);
        (ulong Value, int Index)[] keys = ArrayPool<(ulong, int)>.Shared.Rent(fleet.Users.Users.Count);
        (int total, int count) = (0, 0);
        foreach (FleetUser user in fleet.Users.Users.Values.Where(filter.Matches))
        {
            total++;
            var position = new ListPosition(valueOf(user), user.Name);
            if (after is null || position.CompareTo(after.Value) * direction > 0)
            {
                (users[count], keys[count]) = (user, (position.Value, count));
                count++;
            }
        }

        if (sort is not null)
        {
            keys.AsSpan(0, count).Sort();
        }

        int first = Math.Min(request.Offset ?? 0, count);
        IEnumerable<int> ranks = Enumerable.Range(first, Math.Min(limit, count - first));
        FleetUser[] page = [.. ranks.Select(rank => users[keys[direction > 0 ? rank : count - 1 - rank].Index])];
        ArrayPool<FleetUser>.Shared.Return(users, clearArray: true);
        ArrayPool<(ulong, int)>.Shared.Return(keys);
        string? next = first + page.Length < count ? new ListPosition(valueOf(page[^1]), page[^1].Name).ToCursor(sort) : null;
        return new Page<UserResponse>([.. page.Select(user => UserMapping.ToResponse(user, fleet, nowUnixMs))], total, next);
    }

    private static Func<FleetUser, ulong> SortValue(string? sort, FleetTraffic traffic, long nowUnixMs) =>
        sort switch
        {
            "created" => user => (ulong)user.AddedUnixMs,
            "expires" => user => UnlimitedLast((ulong)user.ExpiresUnixMs),
            "quota" => user => UnlimitedLast(user.QuotaBytes),
            "usage" => user => Sum(Quota.Used(user, traffic, nowUnixMs)),
            "lastSeen" => user => (ulong)(traffic.Users.GetValueOrDefault(user.Number)?.SeenUnixMs ?? 0),
            _ => _ => 0,
        };

    private static ulong UnlimitedLast(ulong limit) => limit == 0 ? ulong.MaxValue : limit;

    private static ulong Sum((ulong Up, ulong Down) used) => used.Up + used.Down;
}
