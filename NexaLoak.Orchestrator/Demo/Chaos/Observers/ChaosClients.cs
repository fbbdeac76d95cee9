using System.Net;
using NexaLoak.Orchestrator.Demo.Chaos.History;
using NexaLoak.Orchestrator.Demo.Chaos.World;
using NexaLoak.Orchestrator.Demo.Networks;
using NexaLoak.Orchestrator.Demo.Scenarios;

namespace NexaLoak.Orchestrator.Demo.Chaos.Observers;

/// <summary>The users of a chaos run. Each network has a phone, and each installed app. All request a page every second.</summary>
internal sealed class ChaosClients(ChaosFleet fleet, FleetMonitor monitor) : IAsyncDisposable
{
    private const int RefreshSeconds = 30;
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(3);

    private readonly List<ProfileApp> _apps = [];
    private readonly List<Func<CancellationToken, Task>> _loops = [];

    /// <summary>The real apps, which run if they are on PATH.</summary>
    public static IReadOnlyList<string> Apps { get; } = [ClientHistory.Xray, ClientHistory.SingBox];

    /// <summary>Adds the users, and waits until the subscriptions list all servers and each app loads a page.</summary>
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        ChaosServer first = fleet.Voters[0];
        var source = new IPEndPoint(first.PublicAddress, ChaosServer.VpnPort);
        string certificate = Path.Combine(Path.GetDirectoryName(first.Node.Configuration)!, UserDocument.CertificateFile);
        foreach (Machine network in fleet.UserNetworks)
        {
            var phone = new PhoneApp(network, await fleet.Network.AddUserAsync(network.Name, cancellationToken))
            {
                PageBytes = ChaosHistory.PageBytes,
            };
            await NetworkFleet.ExpectAsync(
                "the subscription lists all servers",
                async () =>
                    await phone.ReadAsync(source, cancellationToken) && await monitor.ListsAllServersAsync(phone, cancellationToken),
                Timeout,
                cancellationToken
            );
            monitor.Learn(phone);
            ClientHistory history = Register(ClientHistory.Phone, network);
            _loops.Add(stop => UsePhoneAsync(phone, history, stop));
            foreach (string name in Apps.Where(OwnNetworks.IsOnPath))
            {
                string? profile = null;
                await NetworkFleet.ExpectAsync(
                    $"{name} gets its profile",
                    async () => (profile = await phone.DownloadAsync(source, name, cancellationToken)) is not null,
                    Timeout,
                    cancellationToken
                );
                ProfileApp app = await ProfileApp.StartAsync(fleet.Network, name, network, profile!, certificate, cancellationToken);
                _apps.Add(app);
                await NetworkFleet.ExpectAsync(
                    $"{name} loads a page",
                    () => app.BrowseAsync(cancellationToken),
                    Timeout,
                    cancellationToken
                );
                ClientHistory pages = Register(name, network);
                RecordRoutes(app, pages);
                _loops.Add(stop => Repeat.AtRateAsync(1, () => RecordAsync(pages, app.Endpoints, app.BrowseAsync, stop), stop));
            }
        }
    }

    /// <summary>Browses until it is cancelled.</summary>
    public Task RunAsync(CancellationToken cancellationToken) => Task.WhenAll(_loops.Select(loop => loop(cancellationToken)));

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        foreach (ProfileApp app in _apps)
        {
            await app.DisposeAsync();
        }
    }

    private ClientHistory Register(string app, Machine network)
    {
        var history = new ClientHistory(app, network.Name);
        fleet.History.Clients.Enqueue(history);
        return history;
    }

    private void RecordRoutes(ProfileApp app, ClientHistory history)
    {
        string last = "";
        app.Routed += endpoint =>
        {
            history.Routes.Enqueue(new ClientRoute(fleet.Now, endpoint));
            if (endpoint != last)
            {
                last = endpoint;
                fleet.Log($"{history.Name} uses {endpoint}");
            }
        };
    }

    // The real apps keep their first profile, as they would for hours. The phone updates its links, and so finds new servers.
    private Task UsePhoneAsync(PhoneApp phone, ClientHistory history, CancellationToken cancellationToken)
    {
        double updated = 0;
        int turn = 0;
        return Repeat.EveryAsync(
            1,
            async () =>
            {
                await RecordAsync(
                    history,
                    [.. phone.Entries.Select(entry => entry.Place.ToString())],
                    phone.BrowseAsync,
                    cancellationToken
                );
                if (fleet.Now - updated >= RefreshSeconds && monitor.Published is { Count: > 0 } published)
                {
                    updated = fleet.Now;
                    await phone.ReadAsync(IPEndPoint.Parse(published[turn++ % published.Count]), cancellationToken);
                    monitor.Learn(phone);
                }
            },
            cancellationToken
        );
    }

    private async Task RecordAsync(
        ClientHistory history,
        IReadOnlyList<string> profile,
        Func<CancellationToken, Task<bool>> browse,
        CancellationToken cancellationToken
    )
    {
        double began = fleet.Now;
        bool isLoaded = await browse(cancellationToken);
        history.Pages.Enqueue(new ClientPage(began, fleet.Now, isLoaded, profile));
    }
}
