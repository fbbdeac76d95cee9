namespace NexaLoak.Orchestrator.Contracts;

/// <summary>Converts the replicated state's strings for responses.</summary>
internal static class OptionalText
{
    /// <summary>The text; <c>null</c> for an empty one, which means "none" in the state.</summary>
    public static string? NullIfEmpty(this string? text) => string.IsNullOrEmpty(text) ? null : text;
}
