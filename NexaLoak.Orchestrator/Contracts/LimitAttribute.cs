namespace NexaLoak.Orchestrator.Contracts;

/// <summary>
/// Marks a request field that sets a limit or an expiry. API v1 ignores unknown input, but refuses input that was meant for this field.
/// </summary>
/// <param name="synonyms">Lower-case words that callers may use in place of the field's name.</param>
[AttributeUsage(AttributeTargets.Property)]
internal sealed class LimitAttribute(params string[] synonyms) : Attribute
{
    /// <summary>Lower-case words that callers may use in place of the field's name.</summary>
    public string[] Synonyms => synonyms;
}
