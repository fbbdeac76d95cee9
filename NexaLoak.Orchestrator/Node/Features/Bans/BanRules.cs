namespace NexaLoak.Orchestrator.Features.Bans;

/// <summary>When a server counts as banned.</summary>
internal sealed record BanRules
{
    /// <summary>Countries of which each one is reason enough when all of its networks are cut off.</summary>
    public IReadOnlyList<string> Countries { get; init; } = [];
}
