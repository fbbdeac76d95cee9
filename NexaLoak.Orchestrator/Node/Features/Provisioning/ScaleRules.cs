namespace NexaLoak.Orchestrator.Features.Provisioning;

/// <summary>How the fleet follows its load.</summary>
/// <param name="Least">Servers that are to serve at any time.</param>
/// <param name="Most">Servers up to which more are rented when there is much to do.</param>
/// <param name="Megabits">What one server carries, in megabits a second.</param>
internal sealed record ScaleRules(int Least, int Most, int Megabits);
