using System.Collections.Concurrent;
using System.Globalization;
using System.Text.Json;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Demo.Events;
using NexaLoak.Orchestrator.Demo.Processes;

namespace NexaLoak.Orchestrator.Demo.Scenarios;

/// <summary>A thousand users ask any server where to go, and connect there: all servers get the same number, but for two. Then one dies, and its users are spread over the others.</summary>
internal sealed class Assign : IScenario
{
    private const int Users = 1_000;
    private const int AtOnce = 16;
    private const int MostDifference = 2;
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(60);

    // A server counts who did something within the last half minute.
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(8);
    private static readonly TimeSpan Again = TimeSpan.FromMilliseconds(200);

    private volatile string _trouble = "none";

    /// <inheritdoc/>
    public string Name => "assign";

    /// <inheritdoc/>
    public async Task RunAsync(ScenarioContext context, CancellationToken cancellationToken)
    {
        DemoServer leader = await context.LeaderAsync(cancellationToken);
        if (leader.VpnKind != V2RayService.ServiceKind)
        {
            throw DemoException.NeedsV2Ray();
        }

        await UserDocument.SetAsync(leader, cancellationToken);
        DemoUser[] users = await AddAsync(leader, cancellationToken);
        var clients = new ConcurrentDictionary<DemoUser, (string Server, LightClient Client)>();
        using var busy = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Task keeping = KeepBusyAsync(clients, busy.Token);
        try
        {
            await ConnectAsync(context, users, clients, cancellationToken);
            DemoServer victim = context.Fleet.Alive.First(server => server != context.Fleet.Leader);
            await context.CrashAsync(victim, Deadline, cancellationToken);
            DemoUser[] lost = [.. clients.Where(client => client.Value.Server == victim.Address).Select(client => client.Key)];
            foreach (DemoUser user in lost)
            {
                clients.TryRemove(user, out (string Server, LightClient Client) old);
                old.Client.Dispose();
            }

            await ConnectAsync(context, lost, clients, cancellationToken);
            await victim.StartAsync();
        }
        finally
        {
            await busy.CancelAsync();
            await keeping.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            foreach ((string _, LightClient client) in clients.Values)
            {
                client.Dispose();
            }
        }

        await context.HealthyAsync(Deadline, cancellationToken);
    }

    private static async Task<DemoUser[]> AddAsync(DemoServer leader, CancellationToken cancellationToken)
    {
        var users = new ConcurrentBag<DemoUser>();
        await Parallel.ForAsync(0, Users, new ParallelOptions { MaxDegreeOfParallelism = AtOnce, CancellationToken = cancellationToken }, async (number, cancellation) =>
            users.Add(await DemoUser.AddAsync(leader.DataDirectory, new UserRequest($"user{number}"), cancellation)));
        return [.. users];
    }

    private async Task ConnectAsync(
        ScenarioContext context, DemoUser[] users, ConcurrentDictionary<DemoUser, (string Server, LightClient Client)> clients,
        CancellationToken cancellationToken)
    {
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        patience.CancelAfter(Deadline);
        using var app = new HttpClient(DemoUser.CreateHandler());
        IReadOnlyList<DemoServer> servers = context.Fleet.Alive;
        try
        {
            await Parallel.ForAsync(0, users.Length, new ParallelOptions { MaxDegreeOfParallelism = AtOnce, CancellationToken = patience.Token }, async (number, cancellation) =>
            {
                var url = new Uri($"https://{servers[number % servers.Count].VpnEndPoint}/{users[number].Token}/assign");
                JsonElement place = await AskAsync(app, url, cancellation);
                string address = place.GetProperty("address").GetString()!;
                while (!clients.ContainsKey(users[number]))
                {
                    var client = new LightClient();
                    if (await client.ConnectAsync(address, place.GetProperty("port").GetInt32(), users[number].Id, cancellation))
                    {
                        clients[users[number]] = (address, client);
                    }
                    else
                    {
                        // The server has not heard of the user yet.
                        _trouble = $"no page through {address}";
                        client.Dispose();
                        await Task.Delay(Again, cancellation);
                    }
                }
            });
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new DemoException($"After {Deadline.TotalSeconds:0} s only {clients.Count} users are connected. The last answer: {_trouble}");
        }

        int[] counts = [.. servers.Select(server => clients.Values.Count(client => client.Server == server.Address))];
        string spread = string.Join(", ", servers.Zip(counts, (server, count) => string.Create(CultureInfo.InvariantCulture, $"{server.Name} {count}")));
        context.Fleet.Report(new NoteEvent(string.Create(CultureInfo.InvariantCulture,
            $"{users.Length} users requested a server, and are connected; the servers now have {spread}")));
        if (counts.Max() - counts.Min() > MostDifference)
        {
            throw new DemoException($"The users are not spread evenly: {spread}.");
        }
    }

    // A server that does not know the user yet shows him what it shows to strangers.
    private async Task<JsonElement> AskAsync(HttpClient app, Uri address, CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                using HttpResponseMessage answer = await app.GetAsync(address, cancellationToken);
                if (answer.IsSuccessStatusCode && answer.Content.Headers.ContentType?.MediaType == "application/json")
                {
                    return JsonElement.Parse(await answer.Content.ReadAsStringAsync(cancellationToken));
                }

                _trouble = $"{(int)answer.StatusCode} {await answer.Content.ReadAsStringAsync(cancellationToken)}";
            }
            catch (HttpRequestException error)
            {
                // The service has just been started.
                _trouble = error.Message;
            }

            await Task.Delay(Again, cancellationToken);
        }
    }

    private static async Task KeepBusyAsync(
        ConcurrentDictionary<DemoUser, (string Server, LightClient Client)> clients, CancellationToken cancellationToken)
    {
        while (true)
        {
            await Task.Delay(Pause, cancellationToken);
            foreach ((string _, LightClient client) in clients.Values)
            {
                await client.AskAgainAsync(cancellationToken);
            }
        }
    }
}
