using System.Net;
using NexaLoak.Orchestrator.Demo.Events;
using NexaLoak.Orchestrator.Demo.Processes;

namespace NexaLoak.Orchestrator.Demo.Scenarios;

/// <summary>An operator rents a server. A censor blocks its address, and the fleet rents another one for the same server, which takes seconds: its users, keys and counters stay.</summary>
internal sealed class NewAddress : IScenario
{
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(90);

    /// <inheritdoc/>
    public string Name => "new-address";

    /// <inheritdoc/>
    public async Task RunAsync(ScenarioContext context, CancellationToken cancellationToken)
    {
        await using CensoredCountry country = await CensoredCountry.FoundAsync(context, cancellationToken);
        await using CloudMarket market = await CloudMarket.OpenAsync(context, cancellationToken);
        DemoServer leader = await context.LeaderAsync(cancellationToken);
        IReadOnlyList<DemoServer> known = context.Fleet.Servers;
        string story = await ScenarioContext.CommandAsync(cancellationToken, "provision", "--config", leader.Configuration);
        context.Fleet.Report(new NoteEvent($"'nexaloak servers provision' ended with: {story.Split('\n')[^1].Trim()}"));
        DemoServer server = await market.NextAsync(known, cancellationToken);

        string blocked = server.Address;
        server.IsLeaving = true;
        await context.LeaveAsync(
            server,
            () =>
            {
                country.Block(server);
                return Task.CompletedTask;
            },
            Deadline, cancellationToken);
        string Newest() => market.Clouds.Datacenter.Machines.Single().MoreAddresses.LastOrDefault() ?? "";
        await context.ExpectAsync(() =>
            context.Fleet.Board.Dns.Contains(Newest()), Deadline, $"{server.Name} has no new address in DNS", cancellationToken);
        context.Newcomers.Follow(server, IPAddress.Parse(Newest()));
        await context.ExpectClientAsync(server, getsThrough: true, cancellationToken);
        context.Fleet.Report(new NoteEvent($"{server.Name} serves at {server.Address} instead of {blocked}, and is the same server"));
        server.IsLeaving = false;
        await market.SettleAsync(servers: 1, cancellationToken);
        await context.HealthyAsync(Deadline, cancellationToken);
    }
}
