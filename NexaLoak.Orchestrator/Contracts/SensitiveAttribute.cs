namespace NexaLoak.Orchestrator.Contracts;

/// <summary>Keeps a request field out of the audit log.</summary>
[AttributeUsage(AttributeTargets.Property)]
internal sealed class SensitiveAttribute : Attribute;
