using System.Text.Json;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Fleet;

namespace NexaLoak.Orchestrator.Api;

/// <summary>Sends the parts of a <see cref="LiveStatus"/> to one browser as they change, as server-sent events.</summary>
internal sealed class EventStream(LiveReader reader, FleetState state, TimeProvider time) : IResult
{
    /// <summary>Longest silence: by it a page tells that it is cut off.</summary>
    private static readonly TimeSpan Beat = TimeSpan.FromSeconds(4);

    // What is not replicated, such as the lack of a leader, is looked at this often.
    private static readonly TimeSpan Look = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Rest = TimeSpan.FromMilliseconds(100);

    /// <summary>Writes until the browser leaves or the node stops.</summary>
    public Task ExecuteAsync(HttpContext httpContext) => ServerSentEvents.SendAsync(httpContext, SendAsync);

    private async Task SendAsync(HttpResponse response, CancellationToken end)
    {
        var sent = new Dictionary<string, string>(StringComparer.Ordinal);
        long beat = 0;
        while (true)
        {
            FleetData known = state.View.Fleet;
            JsonObject news = Changed(sent);
            if (news.Count > 0 || time.GetElapsedTime(beat) >= Beat)
            {
                news["at"] = time.GetUtcNow();
                beat = time.GetTimestamp();
                await response.WriteAsync($"data: {news.ToJsonString()}\n\n", end);
                await response.Body.FlushAsync(end);
            }

            await Task.Delay(Rest, time, end);
            await state.WaitAsync(fleet => !ReferenceEquals(fleet, known), Look, end);
        }
    }

    private JsonObject Changed(Dictionary<string, string> sent)
    {
        var news = new JsonObject();
        JsonElement live = JsonSerializer.SerializeToElement(reader.Read(), ApiJson.Default.LiveStatus);
        foreach (JsonProperty part in live.EnumerateObject())
        {
            string text = part.Value.GetRawText();
            if (sent.GetValueOrDefault(part.Name) != text)
            {
                sent[part.Name] = text;
                news[part.Name] = JsonNode.Parse(text);
            }
        }

        return news;
    }
}
