using NexaLoak.Orchestrator.Fleet.Health;

namespace NexaLoak.Orchestrator.Features;

/// <summary>The health check of an entry server, in place of the end-to-end checks of an engine.</summary>
internal interface IEntryCheck
{
    Task<CheckResult> RunAsync(CancellationToken cancellationToken);
}
