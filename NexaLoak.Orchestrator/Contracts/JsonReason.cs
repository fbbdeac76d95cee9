using System.Text.Json;

namespace NexaLoak.Orchestrator;

/// <summary>Words why a text is not JSON.</summary>
internal static class JsonReason
{
    // The reader appends its own notation of the place, and messages for people name the place themselves.
    private const string Place = " LineNumber:";

    /// <summary>The reason without the place.</summary>
    public static string Reason(this JsonException error)
    {
        int place = error.Message.IndexOf(Place, StringComparison.Ordinal);
        return place < 0 ? error.Message : error.Message[..place];
    }
}
