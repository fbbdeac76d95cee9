namespace NexaLoak.Orchestrator.Contracts;

/// <summary>Lists the values of a string field, or of the items of a list. The binder refuses others.</summary>
[AttributeUsage(AttributeTargets.Property)]
internal sealed class OneOfAttribute(params string[] values) : Attribute
{
    /// <summary>The allowed values.</summary>
    public string[] Values => values;
}
