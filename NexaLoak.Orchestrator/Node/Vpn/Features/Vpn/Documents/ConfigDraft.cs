using NexaLoak.Orchestrator.Fleet.Vpn;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Features.Vpn.Documents;

/// <summary>A VPN config that an operator has sent, with all that it needs.</summary>
/// <param name="Stored">Its text and inputs, as the fleet will store them.</param>
/// <param name="Parsed">The same, with the private values in place.</param>
/// <param name="Values">Those values, by the names of their placeholders.</param>
/// <param name="Warnings">What will not work as the operator may expect. Each follows the word "Warning:".</param>
internal sealed record ConfigDraft(
    VpnDocument Stored,
    OperatorDocument Parsed,
    IReadOnlyDictionary<string, string> Values,
    IReadOnlyList<string> Warnings
)
{
    /// <summary>Whether the fleet stores more than its text.</summary>
    public bool HasInputs => !Stored.Inputs.Equals(VpnDocument.None.Inputs);

    /// <summary>What the fleet delivers with it.</summary>
    public IEnumerable<string> Notes =>
        Stored
            .Inputs.Files.Select(file => $"Geo file {file.Name} (SHA-256 {file.Hash[..8]}): every server gets it. Backups do not hold it.")
            .Concat(Values.Count == 0 ? [] : [$"Sealed: {Plural.Of(Values.Count, "private value")}, which no command shows again."]);
}
