namespace NexaLoak.Orchestrator.Api;

/// <summary>Whether the DNS provider accepts this node's token. The replicated state has only the leader's errors. Thread-safe.</summary>
internal sealed class DnsAccessReport
{
    /// <summary>Why it does not, with the remedy; empty when no refusal is known.</summary>
    public string Refusal { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); } = "";
}
