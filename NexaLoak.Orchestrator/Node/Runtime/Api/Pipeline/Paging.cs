using System.Buffers.Text;
using System.Globalization;
using System.Text;
using NexaLoak.Orchestrator.Contracts;

namespace NexaLoak.Orchestrator.Api.Pipeline;

/// <summary>Cursor paging. A cursor holds the last key, so items that are added or removed meanwhile do not shift the pages.</summary>
internal static class Paging
{
    private const int DefaultLimit = 100;
    private const int MaxLimit = 1_000;
    private const string CursorPrefix = "after:";

    /// <summary>A key that sorts as the number does.</summary>
    public static string KeyOf(ulong number) => number.ToString("D20", CultureInfo.InvariantCulture);

    /// <summary>
    /// The requested page, in ordinal order of the unique keys. A compatibility route gets all items, in their given order.
    /// </summary>
    public static Page<TItem> Page<TSource, TItem>(
        this RequestContext context,
        PageRequest request,
        IEnumerable<TSource> source,
        Func<TSource, string> key,
        Func<TSource, TItem> map
    )
    {
        TSource[] all = [.. source];
        if (context.IsCompatibility)
        {
            return new Page<TItem>([.. all.Select(map)], all.Length, null);
        }

        int limit = request.Limit ?? DefaultLimit;
        if (limit is < 1 or > MaxLimit)
        {
            throw OperatorException.Invalid($"The limit must be 1 to {MaxLimit}. Follow nextCursor for more items.");
        }

        string? after = string.IsNullOrEmpty(request.Cursor) ? null : Decode(request.Cursor);
        TSource[] rest = [.. all.Where(item => string.CompareOrdinal(key(item), after) > 0).OrderBy(key, StringComparer.Ordinal)];
        string? next = rest.Length > limit ? Base64Url.EncodeToString(Encoding.UTF8.GetBytes(CursorPrefix + key(rest[limit - 1]))) : null;
        return new Page<TItem>([.. rest.Take(limit).Select(map)], all.Length, next);
    }

    private static string Decode(string cursor) =>
        Base64Url.IsValid(cursor)
        && Encoding.UTF8.GetString(Base64Url.DecodeFromChars(cursor)) is var text
        && text.StartsWith(CursorPrefix, StringComparison.Ordinal)
            ? text[CursorPrefix.Length..]
            : throw OperatorException.Invalid("The cursor is invalid. Pass the nextCursor of the previous page unchanged.");
}
