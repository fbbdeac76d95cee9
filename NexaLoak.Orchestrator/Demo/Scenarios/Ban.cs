using NexaLoak.Orchestrator.Demo.Processes;

namespace NexaLoak.Orchestrator.Demo.Scenarios;

/// <summary>
/// A censor keeps all networks from one server, and in the middle of that the leader dies: the next one finishes the matter. Once the server is reached again, it comes back.
/// </summary>
internal sealed class Ban : IScenario
{
    private const int FewestToLoseTwo = 5;

    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(40);

    /// <inheritdoc/>
    public string Name => "ban";

    /// <inheritdoc/>
    public async Task RunAsync(ScenarioContext context, CancellationToken cancellationToken)
    {
        await using CensoredCountry country = await CensoredCountry.FoundAsync(context, cancellationToken);
        DemoServer leader = await context.LeaderAsync(cancellationToken);
        DemoServer server = context.Fleet.Alive.First(other => other != leader && !other.IsNewcomer);
        server.IsLeaving = true;
        await context.LeaveAsync(server, BlockAsync, Deadline, cancellationToken);
        if (!leader.IsAlive)
        {
            await context.ExpectAsync(() =>
                !context.Fleet.Board.Dns.Contains(leader.Address), Deadline, $"{leader.Name} is still in DNS", cancellationToken);
            await context.Fleet.RestartAsync([leader]);
        }

        country.Free(server);
        await context.ReturnAsync(server, Deadline, cancellationToken);
        server.IsLeaving = false;
        await context.HealthyAsync(Deadline, cancellationToken);

        async Task BlockAsync()
        {
            country.Block(server);
            await context.ExpectAsync(
                () => context.ServerIn(server)?.BlockedFrom is { Count: > 0 },
                Deadline, $"the fleet has not detected that {server.Name} is banned", cancellationToken);
            if (context.Fleet.Servers.Count >= FewestToLoseTwo)
            {
                await context.KillAsync(leader);
            }
        }
    }
}
