using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Demo.Processes;

namespace NexaLoak.Orchestrator.Demo.Scenarios;

/// <summary>The country closes its border, so that nobody inside reaches any server: no server is to blame, and the domain stays as it is.</summary>
internal sealed class Shutdown : IScenario
{
    private const int Rounds = 8;

    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(30);

    /// <inheritdoc/>
    public string Name => "shutdown";

    /// <inheritdoc/>
    public async Task RunAsync(ScenarioContext context, CancellationToken cancellationToken)
    {
        await using CensoredCountry country = await CensoredCountry.FoundAsync(context, cancellationToken);
        DemoServer leader = await context.LeaderAsync(cancellationToken);
        await country.PassAsync(leader, 1, cancellationToken);
        country.CloseBorder(true);
        await context.ExpectAsync(
            () => context.Reports(FindingCodes.NetworkIsolated), Deadline,
            "the fleet does not report the internet shutdown", cancellationToken);
        await country.PassAsync(leader, Rounds, cancellationToken);
        country.CloseBorder(false);
        await context.ExpectAsync(
            () => !context.Reports(FindingCodes.NetworkIsolated), Deadline,
            "the fleet does not detect the end of the internet shutdown", cancellationToken);
        await context.HealthyAsync(Deadline, cancellationToken);
    }
}
