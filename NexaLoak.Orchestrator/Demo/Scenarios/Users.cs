using System.Text;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Demo.Events;
using NexaLoak.Orchestrator.Demo.Processes;

namespace NexaLoak.Orchestrator.Demo.Scenarios;

/// <summary>
/// An operator adds a user on one server, who gets through all of them and finds the subscription on each, also after one has died; and gets through none any more, once another server was told to
/// remove the user.
/// </summary>
internal sealed class Users : IScenario
{
    private const string User = "Anna";
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(30);

    /// <inheritdoc/>
    public string Name => "users";

    /// <inheritdoc/>
    public async Task RunAsync(ScenarioContext context, CancellationToken cancellationToken)
    {
        DemoServer leader = await context.LeaderAsync(cancellationToken);
        await UserDocument.SetAsync(leader, cancellationToken);
        DemoUser user = await DemoUser.AddAsync(leader.DataDirectory, new UserRequest(User) { ExpiresText = "30d" }, cancellationToken);
        string url = user.Url ?? throw new DemoException($"{User} has no subscription.");
        context.Fleet.Report(new NoteEvent($"{User} imports this into a phone app, or scans its QR code: {url}\n{QrPicture.Draw(url)}"));
        var clients = new Dictionary<DemoServer, VpnClient>();
        try
        {
            foreach (DemoServer server in context.Fleet.Servers)
            {
                VpnClient client = await server.StartClientAsync(user.Id) ?? throw DemoException.NeedsV2Ray();
                clients[server] = client;
                await context.ExpectClientAsync(server, client, getsThrough: true, cancellationToken);
                await ExpectSubscriptionAsync(context, server, user.Token, context.Fleet.Servers.Count, cancellationToken);
            }

            await context.CrashAsync(leader, Deadline, cancellationToken);
            foreach (DemoServer server in context.Fleet.Servers.Where(server => server != leader))
            {
                await ExpectSubscriptionAsync(context, server, user.Token, context.Fleet.Servers.Count - 1, cancellationToken);
            }

            context.Fleet.Report(new NoteEvent($"{leader.Name} was killed, and all other servers serve the subscription without it"));
            await leader.StartAsync();
            DemoServer other = await context.LeaderAsync(cancellationToken);
            await ScenarioContext.CommandAsync(cancellationToken, "users", "remove", User, "--config", other.Configuration);
            foreach ((DemoServer server, VpnClient client) in clients.Where(client => client.Key != leader))
            {
                await Polling.UntilAsync(
                    () => client.GetsThroughAsync(cancellationToken), works => !works, Deadline, cancellationToken, intervalMs: 10);
                await context.ExpectClientAsync(server, client, getsThrough: false, cancellationToken);
            }
        }
        finally
        {
            foreach (VpnClient client in clients.Values)
            {
                await client.DisposeAsync();
            }
        }

        await context.HealthyAsync(Deadline, cancellationToken);
    }

    // What an app does: it asks one server for all.
    private static async Task ExpectSubscriptionAsync(
        ScenarioContext context, DemoServer server, string token, int servers, CancellationToken cancellationToken)
    {
        using var app = new HttpClient(DemoUser.CreateHandler());
        int found = await Polling.UntilAsync(CountAsync, count => count == servers, Deadline, cancellationToken, intervalMs: 100);
        if (found != servers)
        {
            throw new DemoException($"The subscription at {server.Name} lists {found} servers instead of {servers}.");
        }

        context.Fleet.Report(new NoteEvent($"the subscription at {server.Name} lists {found} servers"));

        async Task<int> CountAsync()
        {
            try
            {
                string text = await app.GetStringAsync(new Uri($"https://{server.VpnEndPoint}/{token}"), cancellationToken);
                string[] links = Encoding.UTF8.GetString(Convert.FromBase64String(text)).Split('\n', StringSplitOptions.RemoveEmptyEntries);

                // The entry by name is no further server.
                return links.Count(link => new Uri(link).HostNameType != UriHostNameType.Dns);
            }
            catch (HttpRequestException)
            {
                // The service has just been started.
                return 0;
            }
        }
    }
}
