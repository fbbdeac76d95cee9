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

        // In order of number, consecutive traffic lookups hit the same memory, which makes them several times faster.
        ListPosition[] positions = ArrayPool<ListPosition>.Shared.Rent(fleet.Users.Users.Count);
        int wanted = (int)Math.Min((request.Offset ?? 0L) + limit, fleet.Users.Users.Count);
        (int total, int remaining, int count) = (0, 0, 0);
        ListPosition? last = null;
        foreach (FleetUser user in fleet.Users.ByNumber.Values.Where(filter.Matches))
        {
            total++;
            var position = new ListPosition(valueOf(user), user.Name);
            if (after is not null && position.CompareTo(after.Value) * direction <= 0)
            {
                continue;
            }

            remaining++;
            if (last is null || position.CompareTo(last.Value) * direction < 0)
            {
                positions[count++] = position;
            }

            // Once the page's end is known so far, one comparison rules out most users.
            if (count == 4 * wanted)
            {
                SortRange(positions.AsSpan(0, count), wanted - 1, wanted, direction);
                (last, count) = (positions[wanted - 1], wanted);
            }
        }

        int first = Math.Min(request.Offset ?? 0, count);
        int end = first + Math.Min(limit, count - first);
        SortRange(positions.AsSpan(0, count), first, end, direction);
        FleetUser[] page = Array.ConvertAll(positions[first..end], position => fleet.Users.Users[position.Name]);
        ArrayPool<ListPosition>.Shared.Return(positions, clearArray: true);
        string? next = end < remaining ? new ListPosition(valueOf(page[^1]), page[^1].Name).ToCursor(sort) : null;
        return new Page<UserResponse>([.. page.Select(user => UserMapping.ToResponse(user, fleet, nowUnixMs))], total, next);
    }

    // A quicksort that skips the partitions outside the page. LINQ does the same, but allocates megabytes for each request.
    private static void SortRange(Span<ListPosition> items, int first, int end, int direction)
    {
        if (items.Length < 2 || first >= items.Length || end <= 0)
        {
            return;
        }

        int chosen = Random.Shared.Next(items.Length);
        (items[chosen], items[^1]) = (items[^1], items[chosen]);
        (ListPosition pivot, int split) = (items[^1], 0);
        for (int i = 0; i < items.Length; i++)
        {
            if (items[i].CompareTo(pivot) * direction <= 0)
            {
                (items[i], items[split]) = (items[split], items[i]);
                split++;
            }
        }

        SortRange(items[..(split - 1)], first, end, direction);
        SortRange(items[split..], first - split, end - split, direction);
    }

    private static Func<FleetUser, ulong> SortValue(string? sort, FleetTraffic traffic, long nowUnixMs) =>
        sort switch
        {
            "created" => user => (ulong)user.AddedUnixMs,
            "expires" => user => UnlimitedLast((ulong)user.ExpiresUnixMs),
            "quota" => user => UnlimitedLast(Balance.Of(user, traffic, nowUnixMs).LimitBytes),
            "usage" => user => Balance.Of(user, traffic, nowUnixMs).UsedBytes,
            "lastSeen" => user => (ulong)(traffic.Users.GetValueOrDefault(user.Number)?.SeenUnixMs ?? 0),
            _ => _ => 0,
        };

    private static ulong UnlimitedLast(ulong limit) => limit == 0 ? ulong.MaxValue : limit;
}
