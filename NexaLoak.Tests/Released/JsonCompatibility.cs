using System.Text.Json.Nodes;

namespace NexaLoak.Tests.Released;

/// <summary>Compares an answer with a stored one. Additional keys and items are compatible.</summary>
internal static class JsonCompatibility
{
    /// <summary>Lists what the answer has lost or changed.</summary>
    /// <param name="stored">The released version's answer.</param>
    /// <param name="now">Today's answer.</param>
    /// <param name="isStable">Whether a key must keep its value. Other keys must exist with the same type, or be null.</param>
    /// <param name="path">Where both are in the whole answer.</param>
    public static IEnumerable<string> Losses(JsonNode? stored, JsonNode? now, Func<string, bool> isStable, string path = "$")
    {
        bool keepsValue = isStable(path.Split('.')[^1]);
        return (stored, now) switch
        {
            (JsonObject before, JsonObject after) => before.SelectMany(pair => after.ContainsKey(pair.Key)
                ? Losses(pair.Value, after[pair.Key], isStable, $"{path}.{pair.Key}")
                : [$"{path}.{pair.Key} is missing"]),
            (JsonArray before, JsonArray after) => before.Where(item => keepsValue || item is JsonObject).SelectMany(item =>
                after.Select(other => Losses(item, other, isStable, path).ToList()).MinBy(lost => lost.Count) ?? [$"{path} is empty"]),
            _ when JsonNode.DeepEquals(stored, now) || (!keepsValue && HaveSameType(stored, now)) => [],
            _ => [$"{path} was {stored?.ToJsonString()} and is {now?.ToJsonString()}"],
        };
    }

    private static bool HaveSameType(JsonNode? stored, JsonNode? now) => (stored, now) switch
    {
        (null, _) or (JsonValue, null) => true,
        (JsonValue before, JsonValue after) =>
            before.GetValueKind() == after.GetValueKind() || (before.TryGetValue(out bool _) && after.TryGetValue(out bool _)),
        _ => false,
    };
}
