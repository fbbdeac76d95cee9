using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Demo.Events;
using NexaLoak.Orchestrator.Demo.Processes;

namespace NexaLoak.Orchestrator.Demo.Scenarios;

/// <summary>A user takes more than the limit through two servers, is let in by none any more, and again once an operator has reset the limit.</summary>
internal sealed class UseUp : IScenario
{
    private const string User = "Anna";

    // The fleet promises to keep a limit within a minute.
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(60);

    /// <inheritdoc/>
    public string Name => "quota";

    /// <inheritdoc/>
    public async Task RunAsync(ScenarioContext context, CancellationToken cancellationToken)
    {
        DemoServer leader = await context.LeaderAsync(cancellationToken);
        await UserDocument.SetAsync(leader, cancellationToken);
        DemoUser user = await DemoUser.AddAsync(
            leader.DataDirectory, new UserRequest(User) { QuotaText = "1MB", ResetDays = 30 }, cancellationToken);
        DemoServer[] servers = [.. context.Fleet.Servers.Take(2)];
        var clients = new List<VpnClient>();
        try
        {
            foreach (DemoServer server in servers)
            {
                VpnClient client = await server.StartClientAsync(user.Id) ?? throw DemoException.NeedsV2Ray();
                clients.Add(client);
                await context.ExpectClientAsync(server, client, getsThrough: true, cancellationToken);
            }

            await UseAsync(context, clients, until: false, cancellationToken);
            context.Fleet.Report(new NoteEvent(await TellAsync(leader, cancellationToken)));
            await ScenarioContext.CommandAsync(cancellationToken, "users", "reset", User, "--config", leader.Configuration);
            context.Fleet.Report(new NoteEvent($"'nexaloak users reset {User}'"));
            await UseAsync(context, clients, until: true, cancellationToken);
        }
        finally
        {
            foreach (VpnClient client in clients)
            {
                await client.DisposeAsync();
            }
        }
    }

    // All clients ask for pages without a pause until all of them are let in, or none is.
    private static async Task UseAsync(ScenarioContext context, List<VpnClient> clients, bool until, CancellationToken cancellationToken)
    {
        bool[] getThrough = await Polling.UntilAsync(
            () => Task.WhenAll(clients.Select(client => client.GetsThroughAsync(cancellationToken))),
            results => !results.Contains(!until), Deadline, cancellationToken, intervalMs: 0);
        if (getThrough.Contains(!until))
        {
            throw new DemoException(
                $"{User} {(until ? "is still rejected" : "can still use the servers")} after {Deadline.TotalSeconds:0} s.");
        }

        context.Fleet.Report(new NoteEvent(until ? $"{User} gets through both servers again" : $"{User} gets through neither server any more"));
    }

    private static async Task<string> TellAsync(DemoServer server, CancellationToken cancellationToken) =>
        (await ScenarioContext.CommandAsync(cancellationToken, "users", "list", "--config", server.Configuration)).Trim();
}
