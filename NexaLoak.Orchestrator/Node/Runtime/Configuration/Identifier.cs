using NexaLoak.Orchestrator.Fleet;

namespace NexaLoak.Orchestrator.Configuration;

/// <summary>Names of nodes and clusters. Both stand in the comment of each DNS record, which has colons between its parts.</summary>
internal static class Identifier
{
    /// <summary>What an identifier may look like, for messages.</summary>
    public const string Rule = "Use 1 to 32 lower-case letters, digits and inner hyphens.";

    /// <summary>True for a name that the fleet takes and that reads well: without a hyphen at either end.</summary>
    public static bool IsValid(string text) => FleetRules.IsName(text) && text[0] != '-' && text[^1] != '-';
}
