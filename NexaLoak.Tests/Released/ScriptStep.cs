using System.Text.Json;
using System.Text.Json.Nodes;

namespace NexaLoak.Tests.Released;

/// <summary>One step of a transcript that <c>run-script</c> has printed.</summary>
/// <param name="Command">The shell command.</param>
/// <param name="Outcome">For example "exit 2", or "HTTP 201, exit 0".</param>
/// <param name="Json">Its output; <c>null</c> if that is text for people.</param>
internal sealed record ScriptStep(string Command, string Outcome, JsonNode? Json)
{
    public bool IsAccepted => Outcome == "exit 0" || Outcome.StartsWith("HTTP 2", StringComparison.Ordinal);

    public static ScriptStep[] ReadAll(string transcript) => [.. $"\n{transcript}".Split("\n$ ").Skip(1).Select(Read)];

    /// <summary>Lists how today's step differs from this one. Additional keys are no difference.</summary>
    /// <param name="now">Today's step.</param>
    /// <param name="varying">The keys that must keep only their type.</param>
    public IEnumerable<string> DifferencesOf(ScriptStep now, string[] varying) =>
        Outcome != now.Outcome ? [$"ended with {Outcome}, and now with {now.Outcome}"]
        : Json is null ? []
        : Compare(Json, now.Json, "$", varying);

    private static ScriptStep Read(string text)
    {
        string[] lines = text.Split('\n');
        ILookup<bool, string> isOutcome = lines.Skip(1).ToLookup(line => line.StartsWith("= ", StringComparison.Ordinal));
        JsonNode? json = string.Join('\n', isOutcome[false]) is ['{' or '[', ..] output ? JsonNode.Parse(output) : null;
        return new ScriptStep(lines[0], string.Join(", ", isOutcome[true].Select(line => line[2..])), json);
    }

    private static IEnumerable<string> Compare(JsonNode? recorded, JsonNode? now, string path, string[] varying) =>
        (recorded, now) switch
        {
            _ when varying.Contains(path.Split('.')[^1]) && (recorded is null || TypeOf(recorded) == TypeOf(now)) => [],
            (JsonObject before, JsonObject after) => before.SelectMany(pair =>
                after.TryGetPropertyValue(pair.Key, out JsonNode? value)
                    ? Compare(pair.Value, value, $"{path}.{pair.Key}", varying)
                    : [$"{path}.{pair.Key} is missing"]
            ),
            (JsonArray before, JsonArray after) when before.Count == after.Count => before.SelectMany(
                (item, index) => Compare(item, after[index], $"{path}[{index}]", varying)
            ),
            _ when JsonNode.DeepEquals(recorded, now) => [],
            _ => [$"{path} was {recorded?.ToJsonString() ?? "null"}, and is {now?.ToJsonString() ?? "null"}"],
        };

    private static JsonValueKind? TypeOf(JsonNode? value) =>
        value?.GetValueKind() is JsonValueKind.False ? JsonValueKind.True : value?.GetValueKind();
}
