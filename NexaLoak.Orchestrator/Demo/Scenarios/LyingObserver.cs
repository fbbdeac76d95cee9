using NexaLoak.Orchestrator.Demo.Emulators.Censor;
using NexaLoak.Orchestrator.Demo.Processes;

namespace NexaLoak.Orchestrator.Demo.Scenarios;

/// <summary>One of three observers says that a server is banned, and is wrong: the fleet shows it, and changes nothing.</summary>
internal sealed class LyingObserver : IScenario
{
    private const int Rounds = 8;

    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(30);

    /// <inheritdoc/>
    public string Name => "lying-observer";

    /// <inheritdoc/>
    public async Task RunAsync(ScenarioContext context, CancellationToken cancellationToken)
    {
        await using CensoredCountry country = await CensoredCountry.FoundAsync(context, cancellationToken);
        DemoServer leader = await context.LeaderAsync(cancellationToken);
        DemoServer server = context.Fleet.Alive.First(other => other != leader);
        country.Block(server, CensorEmulator.Networks[0]);
        await context.ExpectAsync(
            () => context.ServerIn(server)?.BlockedFrom?.Contains(CensorEmulator.Networks[0]) is true,
            Deadline, $"the fleet does not report that {CensorEmulator.Networks[0]} cannot reach {server.Name}", cancellationToken);

        // An address that leaves the domain now is a violation, which every expectation looks for.
        await country.PassAsync(server, Rounds, cancellationToken);
        await context.HealthyAsync(Deadline, cancellationToken);
    }
}
