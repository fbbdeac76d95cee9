using System.Globalization;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Users;
using NexaLoak.Orchestrator.Fleet.Users;

namespace NexaLoak.Orchestrator.Compatibility.Marzban;

/// <summary><c>/api/users/expired</c>: lists or deletes the users whose accounts expired within a period.</summary>
internal static class MarzbanExpiredUsers
{
    private const string Expired = "expired";
    private static readonly string[] TimeFormats = ["yyyy-MM-dd", "yyyy-MM-dd'T'HH:mmK", "yyyy-MM-dd'T'HH:mm:ss.FFFFFFFK"];

    public static JsonNode List(RequestContext context) => ToJson(Find(context));

    public static async Task<JsonNode> DeleteAsync(RequestContext context)
    {
        string[] names = Find(context);
        if (names.Length == 0)
        {
            throw MarzbanErrors.Missing("No expired users found in the specified date range");
        }

        // The state is checked again, so a user who is renewed meanwhile stays.
        await UserOperations.Bulk.RunAsync(new BulkUsersRequest("delete") { Names = names, State = Expired }, context);
        return ToJson(names.Where(name => !context.Fleet.Users.Users.ContainsKey(name)));
    }

    private static string[] Find(RequestContext context)
    {
        long now = context.NowUnixMs;
        (long after, long before) = (ReadTime("expired_after", context) ?? 0, ReadTime("expired_before", context) ?? long.MaxValue);
        return
        [
            .. from user in context.Fleet.Users.ByNumber.Values
            where UserStates.Of(user, now) == Expired && user.ExpiresUnixMs >= after && user.ExpiresUnixMs <= before
            select user.Name,
        ];
    }

    // Python writes a space before the time, and a "+" that was not escaped arrives as one.
    private static long? ReadTime(string name, RequestContext context)
    {
        if (!context.Http.Request.Query.ContainsKey(name))
        {
            return null;
        }

        string text = context.Http.Request.Query[name].ToString();
        string iso = text.Length > 10 && text[10] is ' ' or 'T' ? $"{text[..10]}T{text[11..].Replace(' ', '+')}" : text;
        return uint.TryParse(text, CultureInfo.InvariantCulture, out uint seconds) ? seconds * TimeSpan.MillisecondsPerSecond
            : DateTimeOffset.TryParseExact(iso, TimeFormats, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time)
                ? time.ToUnixTimeMilliseconds()
            : throw MarzbanErrors.Invalid(name, "Input should be a valid datetime, such as 2027-01-31T23:59:59");
    }

    private static JsonArray ToJson(IEnumerable<string> names) => new([.. names.Select(name => (JsonNode)name)]);
}
