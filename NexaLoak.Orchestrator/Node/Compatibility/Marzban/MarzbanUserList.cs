using System.Text.Json;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Users.Administration;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Users;

namespace NexaLoak.Orchestrator.Compatibility.Marzban;

/// <summary><c>GET /api/users</c>. Bots ask for all users at once, so the response is streamed.</summary>
internal static class MarzbanUserList
{
    private const int UsersPerFlush = 50;

    public static async Task WriteAsync(RequestContext context)
    {
        (FleetData fleet, long now, HttpContext http) = (context.Fleet, context.NowUnixMs, context.Http);
        var query = new JsonObject(
            http.Request.Query.Select(field => KeyValuePair.Create(field.Key, (JsonNode?)field.Value[^1].NullIfEmpty()))
        );
        string? status = query.Choice("status", MarzbanValues.Statuses);
        (int offset, int limit) = ((int)(query.Number("offset", int.MaxValue) ?? 0), (int)(query.Number("limit", int.MaxValue) ?? 0));
        UserFilter filter = UserQueries.Filter(new ListUsersRequest(Search: query.String("search")), fleet, context);
        IEnumerable<FleetUser> named = query["username"] is null
            ? fleet.Users.ByNumber.Values
            : http.Request.Query["username"].Select(name => UserLookup.Find(fleet.Users, name!)).OfType<FleetUser>().Distinct();
        FleetUser[] users = [.. named.Where(user => filter.Matches(user) && (status is null || MarzbanValues.Status(user, now) == status))];

        // Stable sorts, with the most significant key last.
        IEnumerable<FleetUser> sorted = (query.String("sort") ?? "")
            .Split(',', StringSplitOptions.RemoveEmptyEntries)
            .Distinct()
            .Reverse()
            .Aggregate(users.AsEnumerable(), (all, option) => Sort(all, option, fleet, now));
        var writer = new MarzbanUserWriter(http.RequestServices, fleet);
        http.Response.ContentType = "application/json";
        await using var json = new Utf8JsonWriter(http.Response.Body);
        json.WriteStartObject();
        json.WriteStartArray("users");
        foreach (FleetUser[] chunk in sorted.Skip(offset).Take(limit == 0 ? users.Length : limit).Chunk(UsersPerFlush))
        {
            Array.ForEach(chunk, user => writer.Write(user, now).WriteTo(json));
            await json.FlushAsync(context.Cancellation);
        }

        json.WriteEndArray();
        json.WriteNumber("total", users.Length);
        json.WriteEndObject();
    }

    private static IOrderedEnumerable<FleetUser> Sort(IEnumerable<FleetUser> users, string option, FleetData fleet, long nowUnixMs)
    {
        bool descends = option[0] == '-';
        return (descends ? option[1..] : option) switch
        {
            "username" => By(user => user.Name, StringComparer.OrdinalIgnoreCase),
            "used_traffic" => By(user => Balance.Of(user, fleet.Traffic, nowUnixMs).UsedBytes),
            "data_limit" => By(user => Balance.Of(user, fleet.Traffic, nowUnixMs).LimitBytes),
            "expire" => By(user => (ulong)user.ExpiresUnixMs),
            "created_at" => By(user => (ulong)user.AddedUnixMs),
            _ => throw OperatorException.Invalid($"\"{RequestBinder.Quote(option)}\" is not a valid sort option"),
        };

        IOrderedEnumerable<FleetUser> By<T>(Func<FleetUser, T> key, IComparer<T>? order = null) =>
            descends ? users.OrderByDescending(key, order) : users.OrderBy(key, order);
    }
}
