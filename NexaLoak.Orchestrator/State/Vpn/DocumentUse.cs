using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Vpn;

/// <summary>How a server's VPN service uses the fleet's document, as its node says.</summary>
/// <param name="Version">Version of the document that it runs by; 0 for none.</param>
/// <param name="Refusal">Why it does not run by the newest one, in words; empty when it does.</param>
internal sealed record DocumentUse(ulong Version, string Refusal)
{
    /// <summary>Of a service that has nothing to do with the document.</summary>
    public static DocumentUse None { get; } = new(0, "");

    /// <summary>What a snapshot holds of it.</summary>
    public DocumentUseRecord ToRecord(string node) => new() { Node = node, Version = Version, Refusal = Refusal };

    /// <summary>The use that <see cref="ToRecord"/> was called on.</summary>
    public static DocumentUse From(DocumentUseRecord record) => new(record.Version, record.Refusal);
}
