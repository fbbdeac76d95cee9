using System.Text.Encodings.Web;
using System.Text.Json;

namespace NexaLoak.Orchestrator;

/// <summary>JSON for people to read: indented, and without escapes for HTML.</summary>
internal static class ReadableJson
{
    public static readonly JsonSerializerOptions Options = new()
    {
        WriteIndented = true,
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };
}
