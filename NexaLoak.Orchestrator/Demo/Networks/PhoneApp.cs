using System.Net;
using System.Text;
using NexaLoak.Orchestrator.Demo.Processes;

namespace NexaLoak.Orchestrator.Demo.Networks;

/// <summary>What phone apps do for a user: read the subscription, connect to its first entry, and go on to the next when one fails.</summary>
/// <param name="machine">The phone.</param>
/// <param name="user">The user.</param>
internal sealed class PhoneApp(Machine machine, DemoUser user)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);

    private int _current;

    /// <summary>How long a page it asks for.</summary>
    public int PageBytes { get; init; } = Website.PageBytes;

    /// <summary>The entries that have an address, in the subscription's order.</summary>
    public IReadOnlyList<(string Title, IPEndPoint Place)> Entries { get; private set; } = [];

    /// <summary>Whether a server has ever accepted a connection and then let the page time out.</summary>
    public bool HasMetHang { get; private set; }

    /// <summary>Reads the subscription at a server; false when that does not answer.</summary>
    public async Task<bool> ReadAsync(IPEndPoint server, CancellationToken cancellationToken)
    {
        if (await DownloadAsync(server, "links", cancellationToken) is not { } text)
        {
            return false;
        }

        Entries =
        [
            .. Encoding.UTF8.GetString(Convert.FromBase64String(text)).Split('\n', StringSplitOptions.RemoveEmptyEntries)
                .Select(link => new Uri(link)).Where(link => link.HostNameType != UriHostNameType.Dns).Select(link =>
                (Uri.UnescapeDataString(link.Fragment.TrimStart('#')), new IPEndPoint(IPAddress.Parse(link.Host), link.Port))),
        ];
        _current = 0;
        return true;
    }

    /// <summary>Downloads the subscription in a format such as <c>xray</c>; <c>null</c> when the server does not answer.</summary>
    public async Task<string?> DownloadAsync(IPEndPoint server, string format, CancellationToken cancellationToken)
    {
        using SocketsHttpHandler handler = DemoUser.CreateHandler();
        handler.ConnectCallback = machine.ConnectAsync;
        using var app = new HttpClient(handler) { Timeout = Patience };
        try
        {
            return await app.GetStringAsync(new Uri($"https://{server}/{user.Token}/{format}"), cancellationToken);
        }
        catch (Exception error) when (error is HttpRequestException or IOException || (error is OperationCanceledException && !cancellationToken.IsCancellationRequested))
        {
            return null;
        }
    }

    /// <summary>Loads the website's whole page, by the first entry that lets it through, beginning with the last one that did; false when none does.</summary>
    public async Task<bool> BrowseAsync(CancellationToken cancellationToken)
    {
        for (int tried = 0; tried < Entries.Count; tried++, _current++)
        {
            if (await LoadAsync(Entries[_current % Entries.Count].Place, cancellationToken))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Loads the whole page through one server; false when it does not come.</summary>
    public Task<bool> LoadAsync(IPEndPoint place, CancellationToken cancellationToken) => LoadAsync(place, TimeSpan.Zero, cancellationToken);

    /// <summary>The same, and stays connected for a while, as most apps do.</summary>
    public async Task<bool> LoadAsync(IPEndPoint place, TimeSpan stay, CancellationToken cancellationToken)
    {
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        patience.CancelAfter(Patience);
        using LightClient client = machine.In(() => new LightClient { Page = Website.PathOf(PageBytes) });
        try
        {
            bool isLoaded = await client.ConnectAsync(place.Address.ToString(), place.Port, user.Id, patience.Token)
                && await client.ReadAsync(PageBytes, patience.Token);
            await Task.Delay(stay, cancellationToken);
            return isLoaded;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            HasMetHang |= client.WasAccepted;
            return false;
        }
    }
}
