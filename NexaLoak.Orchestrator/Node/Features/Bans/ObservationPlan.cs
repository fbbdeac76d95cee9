using NexaLoak.Orchestrator.Providers.Reach;

namespace NexaLoak.Orchestrator.Features.Bans;

/// <summary>Who looks at the servers, how often, and what follows from it.</summary>
internal sealed record ObservationPlan
{
    /// <summary>Nobody looks.</summary>
    public static ObservationPlan None { get; } = new();

    /// <summary>Time between two rounds.</summary>
    public TimeSpan Every { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>Who looks.</summary>
    public IReadOnlyList<IReachSource> Sources { get; init; } = [];

    /// <summary>What follows from it.</summary>
    public BanRules Rules { get; init; } = new();
}
