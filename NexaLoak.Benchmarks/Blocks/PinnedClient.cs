using System.Net;
using System.Net.Sockets;
using NexaLoak.Benchmarks.Phones.Device;
using NexaLoak.Orchestrator.Demo.Networks;
using NexaLoak.Orchestrator.Demo.Processes;
using NexaLoak.Orchestrator.Processes;

namespace NexaLoak.Benchmarks.Blocks;

/// <summary>
/// An Xray client without failover, so that only the fleet can help it. It keeps one link for as long as the subscription lists that, and
/// then takes the first.
/// </summary>
internal sealed class PinnedClient(NetworkFleet fleet, Machine network, DemoUser user, int socksPort) : IAsyncDisposable
{
    private const int PageBytes = 100_000;
    private const int OpenConnections = 6;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan BrowserTimeout = TimeSpan.FromSeconds(30);

    private readonly Queue<SocketsHttpHandler> _open = [];
    private ChildProcess? _xray;
    private string? _config;

    /// <summary>Updates the subscription through any address in DNS, under the main name or the standby name.</summary>
    /// <param name="wanted">The address whose link it takes if it has none yet.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    public async Task UpdateAsync(string? wanted, CancellationToken cancellationToken)
    {
        string?[] lists = await Task.WhenAll(
            fleet.Cloud.Records.Where(record => record.Type == "A").Select(one => FetchAsync(one.Name, one.Content, cancellationToken))
        );
        string[] configs =
        [
            .. PlainLink
                .In(lists.FirstOrDefault(list => list is not null) ?? "", PlainLink.Vision)
                .Where(link => IPAddress.TryParse(link.Host, out _) && (wanted is null || link.Host == wanted))
                .Select(link => PlainLink.ConfigFor(link, socksPort)),
        ];
        if (configs.Length == 0 || configs.Contains(_config))
        {
            return;
        }

        _config = configs[0];
        string file = Path.Combine(fleet.Folder, $"client-{socksPort}.json");
        await File.WriteAllTextAsync(file, _config, cancellationToken);
        await DisposeAsync();
        _xray = await fleet.Launcher.StartAsync("xray", network.Run(["xray", "run", "-c", file]));
    }

    /// <summary>Whether a page loads promptly over a new connection. As in a browser, that stays open for a while either way.</summary>
    public async Task<bool> BrowseAsync(CancellationToken cancellationToken)
    {
        var handler = new SocketsHttpHandler
        {
            Proxy = new WebProxy($"socks5://127.0.0.1:{socksPort}"),
            ConnectCallback = network.ConnectAsync,
        };
        _open.Enqueue(handler);
        if (_open.Count > OpenConnections)
        {
            _open.Dequeue().Dispose();
        }

        Task<string?> page = GetAsync(handler, Website.Origin + Website.PathOf(PageBytes), BrowserTimeout, cancellationToken);
        return await Task.WhenAny(page, Task.Delay(Timeout, cancellationToken)) == page && (await page)?.Length == PageBytes;
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync()
    {
        while (_open.TryDequeue(out SocketsHttpHandler? handler))
        {
            handler.Dispose();
        }

        return _xray?.DisposeAsync() ?? ValueTask.CompletedTask;
    }

    private static async Task<string?> GetAsync(
        SocketsHttpHandler handler,
        string url,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        using var http = new HttpClient(handler, disposeHandler: false) { Timeout = timeout };
        try
        {
            return await http.GetStringAsync(new Uri(url), cancellationToken);
        }
        catch (Exception error)
            when (error is HttpRequestException or IOException or OperationCanceledException && !cancellationToken.IsCancellationRequested)
        {
            return null;
        }
    }

    private async Task<string?> FetchAsync(string name, string address, CancellationToken cancellationToken)
    {
        using Socket socket = network.In(() => new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp));
        using SocketsHttpHandler handler = DemoUser.CreateHandler();
        handler.ConnectCallback = async (context, cancellation) =>
        {
            await socket.ConnectAsync(IPAddress.Parse(address), context.DnsEndPoint.Port, cancellation);
            return new NetworkStream(socket, ownsSocket: true);
        };
        return await GetAsync(handler, $"https://{name}/{user.Token}/links", Timeout, cancellationToken);
    }
}
