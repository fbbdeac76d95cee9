using System.Text.Json.Nodes;

namespace NexaLoak.Orchestrator.Dashboard;

/// <summary>
/// Turns successive statuses into patches for one page. In a patch, <c>[value]</c> replaces a value, and an object holds patches by
/// property or index. Measurements change all the time, so they share a fixed bandwidth; any other change is sent at once.
/// </summary>
internal sealed class StatusPatches(TimeProvider time)
{
    /// <summary>What the framing of SSE, HTTP, TLS and TCP adds to a patch, including the acknowledgement.</summary>
    public const int FramingBytes = 160;

    private const double MeasurementBytesPerSecond = 500;

    private static readonly TimeSpan Heartbeat = TimeSpan.FromSeconds(4);
    private static readonly HashSet<string> Measurements =
    [
        "users",
        "processor",
        "memory",
        "responseMs",
        "megabitsPerSecond",
        "logIndex",
        "endToEnd",
        "reachedBy",
        "notReachedBy",
        "traffic",
        "networks",
        "mesh",
    ];

    private readonly long _started = time.GetTimestamp();
    private readonly JsonObject _sent = [];
    private TimeSpan _heartbeatDue;
    private TimeSpan _measurementsDue;

    /// <summary>The JSON of the next event: the time and a patch. <c>null</c> if nothing is due.</summary>
    public string? Next(JsonNode status)
    {
        TimeSpan now = time.GetElapsedTime(_started);
        bool isFirst = _sent.Count == 0;
        bool withMeasurements = now >= _measurementsDue;
        JsonObject patch = UpdateObject(_sent, status.AsObject(), withMeasurements);
        if (patch.Count == 0 && now < _heartbeatDue)
        {
            return null;
        }

        patch["at"] = new JsonArray(JsonValue.Create(time.GetUtcNow()));
        string json = patch.ToJsonString();
        _heartbeatDue = now + Heartbeat;
        if (withMeasurements && !isFirst)
        {
            _measurementsDue = now + TimeSpan.FromSeconds((json.Length + FramingBytes) / MeasurementBytesPerSecond);
        }

        return json;
    }

    // Each of these changes what was sent as the page will change its copy, and returns the patch for that.
    private static JsonObject UpdateObject(JsonObject sent, JsonObject current, bool withMeasurements)
    {
        var patch = new JsonObject();

        // When servers come and go, a position in the list can pass to another server, which must not inherit measurements.
        withMeasurements |= !JsonNode.DeepEquals(sent["id"], current["id"]);
        foreach (string name in current.Concat(sent).Select(property => property.Key).Distinct().ToArray())
        {
            if (
                (withMeasurements || !Measurements.Contains(name))
                && Update(sent[name], current[name], withMeasurements, value => sent[name] = value) is { } change
            )
            {
                patch[name] = change;
            }
        }

        return patch;
    }

    private static JsonObject UpdateArray(JsonArray sent, JsonArray current, bool withMeasurements)
    {
        var patch = new JsonObject();
        foreach (int index in Enumerable.Range(0, current.Count))
        {
            if (Update(sent[index], current[index], withMeasurements, value => sent[index] = value) is { } change)
            {
                patch[$"{index}"] = change;
            }
        }

        return patch;
    }

    private static JsonNode? Update(JsonNode? sent, JsonNode? current, bool withMeasurements, Action<JsonNode?> replace)
    {
        JsonObject? inner = (sent, current) switch
        {
            _ when JsonNode.DeepEquals(sent, current) => [],
            (JsonObject before, JsonObject after) => UpdateObject(before, after, withMeasurements),
            (JsonArray before, JsonArray after) when before.Count == after.Count => UpdateArray(before, after, withMeasurements),
            _ => null,
        };
        if (inner is not null)
        {
            return inner.Count == 0 ? null : inner;
        }

        replace(current?.DeepClone());
        return new JsonArray(current?.DeepClone());
    }
}
