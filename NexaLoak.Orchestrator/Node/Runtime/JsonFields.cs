using System.Text.Json;

namespace NexaLoak.Orchestrator;

/// <summary>Reads fields of other programs' JSON that may be missing, or <c>null</c>, or of another kind than one would think.</summary>
internal static class JsonFields
{
    /// <summary>A text without spaces at its ends; empty for none.</summary>
    public static string Text(this JsonElement fields, string key) =>
        fields.ValueKind == JsonValueKind.Object && fields.TryGetProperty(key, out JsonElement value) && value.ValueKind == JsonValueKind.String ? value.GetString()!.Trim() : "";

    /// <summary>A whole number; 0 for none.</summary>
    public static long Number(this JsonElement fields, string key) =>
        fields.ValueKind == JsonValueKind.Object && fields.TryGetProperty(key, out JsonElement value) && value.ValueKind == JsonValueKind.Number && value.TryGetInt64(out long number) ? number : 0;
}
