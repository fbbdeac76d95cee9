using NexaLoak.Orchestrator.Demo.Events;
using NexaLoak.Orchestrator.Demo.Processes;

namespace NexaLoak.Orchestrator.Demo.Scenarios;

/// <summary>All servers but one are banned at once: they leave DNS, because the observers still reach that one.</summary>
internal sealed class MassBan : IScenario
{
    private const int Rounds = 8;

    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(60);

    /// <inheritdoc/>
    public string Name => "mass-ban";

    /// <inheritdoc/>
    public async Task RunAsync(ScenarioContext context, CancellationToken cancellationToken)
    {
        await using CensoredCountry country = await CensoredCountry.FoundAsync(context, cancellationToken);
        DemoServer spared = await context.LeaderAsync(cancellationToken);
        DemoServer[] banned = [.. context.Fleet.Servers.Where(server => server != spared)];
        foreach (DemoServer server in banned)
        {
            server.IsLeaving = true;
            country.Block(server);
        }

        await context.ExpectAsync(
            () => banned.All(server => context.ServerIn(server)?.State == "banned") && context.Fleet.Board.Dns.Count == 1,
            Deadline, "the blocked servers stay in DNS", cancellationToken);
        await country.PassAsync(spared, Rounds, cancellationToken);
        if (context.Fleet.Board.Dns.Count != 1)
        {
            throw new DemoException($"DNS lists {context.Fleet.Board.Dns.Count} servers instead of 1.");
        }

        context.Fleet.Report(new NoteEvent(
            $"{banned.Length} of {context.Fleet.Servers.Count} servers were banned at once, and DNS lists only the one that works"));
        foreach (DemoServer server in banned)
        {
            country.Free(server);
        }

        await context.HealthyAsync(Deadline, cancellationToken);
        foreach (DemoServer server in banned)
        {
            server.IsLeaving = false;
        }
    }
}
