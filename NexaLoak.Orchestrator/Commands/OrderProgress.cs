using System.Globalization;
using System.Text.Json;
using NexaLoak.Orchestrator.Contracts;

namespace NexaLoak.Orchestrator.Commands;

/// <summary>What <c>provision</c> and <c>replace</c> show of an order.</summary>
internal sealed record OrderProgress(string State, string Note, IReadOnlyList<string> Lines)
{
    /// <summary>Reads a node's JSON response.</summary>
    public static OrderProgress Parse(string json)
    {
        var order = JsonElement.Parse(json);
        if (order.TryGetProperty("events", out JsonElement events))
        {
            return new OrderProgress(order.Text("state"), order.Text("note"), [.. events.EnumerateArray().Select(Describe)]);
        }

        // A node of an earlier version has only the message: the state, the note, and then one line per event.
        string[] lines = order.GetProperty("message").GetString()!.Split('\n');
        return new OrderProgress(lines[0] == "goes on" ? OrderResponse.InProgress : lines[0], lines[1], lines[2..]);
    }

    private static string Describe(JsonElement step) =>
        string.Create(
            CultureInfo.InvariantCulture,
            $"{step.GetProperty("elapsedSeconds").GetDouble(), 6:0.0} s  {step.Text("server")}: {step.Text("description")}"
        );
}
