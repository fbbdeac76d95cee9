using System.Collections;
using System.Globalization;
using System.Text.Json.Serialization.Metadata;
using Raft.Core.StateMachine.Shapes;

namespace Raft.Core.StateMachine.Members;

/// <summary>Describes a typed state by its numbers, flags and the sizes of its collections. It omits text, which may be secret.</summary>
internal static class StateSummary
{
    private const int MaxDepth = 3;

    public static IEnumerable<string> Of(object? value, JsonTypeInfo type, string path = StateShape.Root, int depth = 0) =>
        (value, type.Kind) switch
        {
            (IEnumerable items, JsonTypeInfoKind.Enumerable or JsonTypeInfoKind.Dictionary) => [$"{path}: {Count(items)}"],
            (not null, JsonTypeInfoKind.Object) when depth < MaxDepth => type
                .Properties.Where(static property => StateShape.IsStored(property) && property.CustomConverter is null)
                .SelectMany(property =>
                    Of(property.Get!(value), type.Options.GetTypeInfo(property.PropertyType), $"{path}.{property.Name}", depth + 1)
                ),
            (bool or int or long or uint or ulong or double or decimal or Enum, _) =>
            [
                string.Create(CultureInfo.InvariantCulture, $"{path}: {value}"),
            ],
            _ => [],
        };

    private static string Count(IEnumerable items) =>
        (StateFingerprint.IsDefaultArray(items) ? 0 : items.Cast<object>().Count()) switch
        {
            1 => "1 item",
            var count => $"{count} items",
        };
}
