using System.ComponentModel;

namespace NexaLoak.Orchestrator.Features.Countries;

/// <summary>How an operator wants a country's servers to be dealt with. What is not given stays as it is.</summary>
internal sealed record PoolWish
{
    [Description("The domain name that shows its servers.")]
    public string? Name { get; init; }

    [Description("How many servers there are to be; the fleet rents what is missing.")]
    public int? Least { get; init; }

    [Description("How many servers the name shows and the fleet rents at most; 0 for no limit.")]
    public int? Most { get; init; }

    [Description("By what servers are ranked.")]
    public string? Strategy { get; init; }

    [Description("Whether the name is for users who are in the country, and shows the servers that they reach, wherever those stand.")]
    public bool? ForUsers { get; init; }

    [Description("Only says what would happen.")]
    public bool? DryRun { get; init; }
}
