using System.Buffers.Text;
using System.Globalization;
using System.Text;

namespace NexaLoak.Orchestrator.Features.Users.Administration;

/// <summary>A user's place in a sorted list: the sort value, and the name to break ties.</summary>
internal readonly record struct ListPosition(ulong Value, string Name)
{
    // Cursors for the order by name have the form that all other lists use.
    private const string ByName = "after";

    /// <summary>Reads a cursor of a list with the same order; <paramref name="sort"/> is <c>null</c> for the order by name.</summary>
    public static ListPosition FromCursor(string cursor, string? sort)
    {
        string text = Base64Url.IsValid(cursor) ? Encoding.UTF8.GetString(Base64Url.DecodeFromChars(cursor)) : "";
        return text.Split(':', sort is null ? 2 : 3) switch
        {
            [ByName, var name] when sort is null => new(0, name),
            [var key, var number, var name] when key == sort && ulong.TryParse(number, CultureInfo.InvariantCulture, out ulong value) =>
                new(value, name),
            _ => throw OperatorException.Invalid("The cursor is invalid. Pass the nextCursor of the previous page, with the same sort."),
        };
    }

    /// <summary>The cursor of the page that begins after this place.</summary>
    public string ToCursor(string? sort) =>
        Base64Url.EncodeToString(Encoding.UTF8.GetBytes(sort is null ? $"{ByName}:{Name}" : $"{sort}:{Value}:{Name}"));

    /// <summary>Negative if this place comes first in ascending order.</summary>
    public int CompareTo(ListPosition other) =>
        Value == other.Value ? string.CompareOrdinal(Name, other.Name) : Value.CompareTo(other.Value);
}
