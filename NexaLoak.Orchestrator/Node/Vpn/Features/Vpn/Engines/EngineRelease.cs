using System.Text.RegularExpressions;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Vpn;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Features.Vpn.Engines;

/// <summary>Reads the official releases of an engine from GitHub, or from a mirror with the same paths.</summary>
internal sealed partial class EngineRelease : IDisposable
{
    /// <summary>Stands for the default version: the tested Xray, or the newest V2Ray.</summary>
    public const string Latest = "latest";

    private const int MaxDigestBytes = 4096;
    private const string Remedy = "Check the version and the URL, or download the zip elsewhere and install the file.";

    private readonly EngineKind _kind;
    private readonly string _site;
    private readonly bool _isOnThisMachine;
    private readonly HttpClient _http;

    /// <param name="kind">The engine.</param>
    /// <param name="site">The URL of the releases; <c>null</c> for the official one.</param>
    /// <param name="handler">Sends the requests; <c>null</c> for the network.</param>
    /// <exception cref="OperatorException">The URL is not valid.</exception>
    public EngineRelease(EngineKind kind, string? site, HttpMessageHandler? handler = null)
    {
        site ??= kind is EngineKind.Xray ? "https://github.com/XTLS/Xray-core/releases" : "https://github.com/v2fly/v2ray-core/releases";
        if (
            !Uri.TryCreate(site, UriKind.Absolute, out Uri? url)
            || !(url.Scheme == Uri.UriSchemeHttps || (url.Scheme == Uri.UriSchemeHttp && url.IsLoopback))
            || url.UserInfo.Length + url.Query.Length + url.Fragment.Length > 0
        )
        {
            throw OperatorException.Invalid(
                "The URL of the releases must begin with https:// and have no password or query. Plain HTTP is allowed on loopback only."
            );
        }

        (_kind, _site, _isOnThisMachine) = (kind, url.AbsoluteUri.TrimEnd('/'), url.IsLoopback);
        _http = new HttpClient(
            handler
                ?? new SocketsHttpHandler
                {
                    UseProxy = !url.IsLoopback,
                    ActivityHeadersPropagator = null,
                    ConnectCallback = OutgoingSocket.OpenAsync,
                }
        )
        {
            Timeout = TimeSpan.FromSeconds(30),
        };
        _http.DefaultRequestHeaders.UserAgent.ParseAdd("nexaloak");
    }

    /// <summary>The version that <see cref="Latest"/> stands for.</summary>
    /// <exception cref="OperatorException">The site does not name V2Ray's newest release.</exception>
    public async Task<string> FindLatestAsync(CancellationToken cancellationToken)
    {
        if (_kind is EngineKind.Xray)
        {
            return TestedXray.Version.ToString();
        }

        string url = $"{_site}/{Latest}";
        Uri page = await GetAsync(url, response => Task.FromResult(response.RequestMessage!.RequestUri!), cancellationToken);
        return page.Segments is [.., "tag/", ['v', .. var version]] && EngineBuild.IsVersion(version)
            ? version
            : throw new OperatorException($"{url} does not redirect to a release. Specify a version instead.");
    }

    /// <summary>Downloads the zip of a version, and verifies it against the pinned checksum, or else the published one.</summary>
    /// <param name="version">Three numbers.</param>
    /// <param name="architecture">The Debian architecture.</param>
    /// <param name="store">Stores the content, and returns its SHA-256.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <exception cref="OperatorException">It can't be downloaded, or does not match.</exception>
    public async Task DownloadAsync(
        string version,
        string architecture,
        Func<Stream, Task<string>> store,
        CancellationToken cancellationToken
    )
    {
        string platform = architecture switch
        {
            "amd64" => "64",
            "arm64" => "arm64-v8a",
            _ => throw new OperatorException($"No release is known for the architecture {FleetRules.ToText(architecture)}."),
        };
        string url = $"{_site}/download/v{version}/{(_kind is EngineKind.Xray ? "Xray" : "v2ray")}-linux-{platform}.zip";

        // A mirror on this machine is the operator's own, like a file, and may hold their own build.
        bool isPinned = _kind is EngineKind.Xray && Version.Parse(version) == TestedXray.Version && !_isOnThisMachine;
        string expected = isPinned ? TestedXray.ChecksumFor(architecture) : await ReadChecksumAsync($"{url}.dgst", cancellationToken);
        string hash = await GetAsync(
            url,
            async response => await store(await response.Content.ReadAsStreamAsync(cancellationToken)),
            cancellationToken
        );
        if (hash != expected)
        {
            string source = isPinned ? "the tested release has" : "its .dgst lists";
            throw new OperatorException($"{url} has the SHA-256 {hash}, but {source} {expected}. Nothing was installed; try again.");
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _http.Dispose();

    // OpenSSL 1 calls it SHA256, and OpenSSL 3 SHA2-256.
    [GeneratedRegex(@"^SHA(?:2-)?256= ?([0-9a-fA-F]{64})\r?$", RegexOptions.Multiline)]
    private static partial Regex Sha256Line();

    private async Task<string> ReadChecksumAsync(string url, CancellationToken cancellationToken)
    {
        string digests = await GetAsync(
            url,
            async response =>
            {
                await response.Content.LoadIntoBufferAsync(MaxDigestBytes, cancellationToken);
                return System.Text.Encoding.ASCII.GetString(await response.Content.ReadAsByteArrayAsync(cancellationToken));
            },
            cancellationToken
        );
        return Sha256Line().Match(digests) is { Success: true } line
            ? line.Groups[1].Value.ToLowerInvariant()
            : throw new OperatorException($"{url} has no SHA-256 checksum. {Remedy}");
    }

    private async Task<T> GetAsync<T>(string url, Func<HttpResponseMessage, Task<T>> read, CancellationToken cancellationToken)
    {
        try
        {
            using HttpResponseMessage response = await _http.GetAsync(url, HttpCompletionOption.ResponseHeadersRead, cancellationToken);
            return response.IsSuccessStatusCode
                ? await read(response)
                : throw new OperatorException($"{url} returned status {(int)response.StatusCode}. {Remedy}");
        }
        catch (Exception error) when (error is HttpRequestException or HttpIOException or OperationCanceledException)
        {
            string reason = error is OperationCanceledException ? "The request timed out." : OutgoingHttp.MessageOf(error);
            throw OperatorException.Unavailable($"{url} can't be downloaded: {reason} {Remedy}", error);
        }
    }
}
