using System.Net;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Profiles;

namespace NexaLoak.Orchestrator.Up.Panels;

/// <summary>Where a panel serves subscriptions.</summary>
/// <param name="Listen">Its address or Unix socket; empty for all addresses.</param>
/// <param name="Port">Its port.</param>
/// <param name="Certificate">The file of its certificate; empty without TLS.</param>
/// <param name="Key">The file of that certificate's key.</param>
/// <param name="Host">The host name in its URLs; empty if the panel does not store it.</param>
/// <param name="Path">What precedes the token.</param>
internal sealed record PanelSubscription(string Listen, int Port, string Certificate, string Key, string Host, string Path)
{
    public bool IsTls => Certificate.Length > 0 && Key.Length > 0;

    public bool IsSocket => Listen.StartsWith('/');

    /// <summary>What precedes the token in customers' URLs, if the operator has set that; otherwise empty.</summary>
    public string Url { get; init; } = "";

    /// <summary>The paths at which it serves one format to every app.</summary>
    public (string Path, SubscriptionForm Form)[] FixedPaths { get; init; } = [];

    /// <summary>Whether only its own server can connect.</summary>
    public bool IsLocal => Listener.Parse(Listen).IsLocal;

    /// <summary>Where its own server reaches it: the socket's path, or an address and a port.</summary>
    public string Place => IsSocket ? Listen : $"{new IPEndPoint(Listener.Parse(Listen).OwnAddress ?? IPAddress.Loopback, Port)}";

    /// <summary>The host name of a URL that the operator has set; empty for none.</summary>
    public static string HostOf(string url) =>
        Uri.TryCreate(url.Replace('*', 'a'), UriKind.Absolute, out Uri? parsed) ? parsed.IdnHost : "";

    /// <summary>The URL at this listener, without the token.</summary>
    public string Prefix(string domain) =>
        new UriBuilder(IsTls ? "https" : "http", Host.NullIfEmpty() ?? domain, Port, $"{Path.Trim('/')}/").Uri.AbsoluteUri;

    /// <summary>The same as customers have it; <c>null</c> if only the operator's reverse proxy knows it.</summary>
    public string? PublicPrefix(string domain) =>
        HostOf(Url).Length > 0 ? $"{Url.Replace('*', 'a').TrimEnd('/')}/"
        : IsLocal ? null
        : Prefix(domain);
}
