using System.Collections.Specialized;
using System.Text;
using System.Web;
using NUnit.Framework;

namespace NexaLoak.Tests.Acceptance;

/// <summary>A real client, V2Ray or for REALITY Xray, that knows only what a user's app knows, and verifies certificates.</summary>
internal sealed class VpnClient : IDisposable
{
    private const string Authority = $"{World.Files}/ca.crt";

    private static int _lastPort = 10_000;

    private readonly World _world;
    private readonly int _port;
    private readonly ProgramRun _engine;

    private VpnClient(World world, int port, string program, string config)
    {
        _world = world;
        _port = port;
        _engine = world.Start("env", $"SSL_CERT_FILE={Authority}", program, "-config", config);
    }

    /// <summary>The port of its SOCKS proxy, on the world's loopback.</summary>
    public int Port => _port;

    public bool UsesReality { get; private init; }

    /// <summary>Connects by the subscription's first link, or waits until it has a link to the given address and port.</summary>
    public static async Task<VpnClient> SubscribeAsync(World world, Uri subscription, string? address = null, int? port = null)
    {
        string links = await Eventually.UntilAsync(
            () => FetchLinksAsync(world, subscription), links => Choose(links) is not null, $"a link to {address ?? "any server"}");
        return await ConnectAsync(world, Choose(links)!);

        Uri? Choose(string links) => links.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(link => new Uri(link))
            .FirstOrDefault(link => (address is null || link.Host == address) && (port is null || link.Port == port));
    }

    /// <summary>Connects by a single VLESS link, at the given address if there is one.</summary>
    public static async Task<VpnClient> ConnectAsync(World world, Uri link, string? address = null)
    {
        int port = Interlocked.Increment(ref _lastPort);
        string config = $"{World.Files}/client-{port}.json";
        address ??= link.HostNameType == UriHostNameType.Dns ? (await ResolveAsync(world, link.Host))[0] : link.Host;
        (await world.TryAsync(["tee", config], Encoding.UTF8.GetBytes(Configure(link, address, port)))).Require(config);
        bool isReality = link.Query.Contains("security=reality");
        string program = isReality || link.Query.Contains("flow=") ? Prerequisites.Program("xray") : "v2ray";
        var client = new VpnClient(world, port, program, config) { UsesReality = isReality };
        await Eventually.UntilAsync(
            () => Task.FromResult(client._engine.Text + client._engine.ErrorText),
            log => log.Contains(" started", StringComparison.Ordinal),
            "the client starts");
        return client;
    }

    /// <summary>Waits until the page loads, and returns the address from which the site saw the request.</summary>
    public async Task<string> LoadPageAsync() =>
        (await Eventually.SucceedsAsync(RequestPageAsync, "the page loads through the VPN")).Trim();

    /// <summary>Tries once: returns the address from which the site saw the request, or <c>null</c>.</summary>
    public async Task<string?> TryLoadPageAsync() => await RequestPageAsync() is { ExitCode: 0 } page ? page.Text.Trim() : null;

    /// <summary>Tries once to open an HTTPS URL through the VPN.</summary>
    public Task<ProgramResult> TryOpenAsync(string url) => _world.TryAsync(Curl("--max-time", "10", "--cacert", Authority, url));

    /// <summary>Starts a download that the site never ends, and waits for its first data.</summary>
    public async Task<ProgramRun> StartDownloadAsync()
    {
        await LoadPageAsync();
        ProgramRun download = _world.Start(Curl("--no-buffer", "http://site.test/download"));
        await Eventually.Holds(() => download.HasExited || download.Text.Length > 0, "the download starts");
        Assert.That(download.HasExited, Is.False, download.ErrorText);
        return download;
    }

    public void Dispose() => _engine.Dispose();

    private static Task<string[]> ResolveAsync(World world, string name) =>
        Eventually.UntilAsync(() => world.ResolveAsync(name), addresses => addresses.Length > 0, $"{name} is in DNS");

    /// <summary>The links of a subscription, one on each line.</summary>
    public static async Task<string> FetchLinksAsync(World world, Uri subscription)
    {
        return Encoding.UTF8.GetString(Convert.FromBase64String(await Eventually.SucceedsAsync(FetchAsync, $"{subscription} answers")));

        async Task<ProgramResult> FetchAsync() => await world.TryAsync(
        [
            "curl", "-fsS", "--max-time", "20", "--cacert", Authority, "--user-agent", "v2rayNG", subscription.AbsoluteUri,
            "--resolve", $"{subscription.Host}:{subscription.Port}:{string.Join(',', await ResolveAsync(world, subscription.Host))}",
        ]);
    }

    private static string Configure(Uri link, string address, int port)
    {
        NameValueCollection query = HttpUtility.ParseQueryString(link.Query);
        if (query["security"] == "reality")
        {
            return ConfigureReality(link, query, address, port);
        }

        Assert.That($"{link.Scheme} {query["type"]}", Is.AnyOf("vless tcp", "vless ws"), "the test client reads no other links");
        string encryption = query["encryption"] ?? "none";
        string alpn = query["alpn"] is { } names ? string.Join(',', names.Split(',').Select(name => $"\"{name}\"")) : "";
        return $$"""
            {
              "inbounds": [{ "listen": "127.0.0.1", "port": {{port}}, "protocol": "socks" }],
              "outbounds": [{
                "protocol": "vless",
                "settings": { "vnext": [{
                  "address": "{{address}}", "port": {{link.Port}},
                  "users": [{ "id": "{{link.UserInfo}}", "encryption": "{{encryption}}", "flow": "{{query["flow"]}}" }]
                }] },
                "streamSettings": {
                  "network": "{{query["type"]}}", "wsSettings": { "path": "{{query["path"]}}" },
                  "security": "{{query["security"]}}", "tlsSettings": { "serverName": "{{query["sni"] ?? link.Host}}", "alpn": [{{alpn}}] }
                }
              }]
            }
            """;
    }

    private static string ConfigureReality(Uri link, NameValueCollection query, string address, int port) => $$"""
        {
          "inbounds": [{ "listen": "127.0.0.1", "port": {{port}}, "protocol": "socks" }],
          "outbounds": [{
            "protocol": "vless",
            "settings": {
              "address": "{{address}}", "port": {{link.Port}}, "id": "{{link.UserInfo}}", "encryption": "none", "flow": "{{query["flow"]}}"
            },
            "streamSettings": {
              "network": "{{query["type"]}}", "security": "reality", "xhttpSettings": { "path": "{{query["path"]}}" },
              "realitySettings": {
                "serverName": "{{query["sni"]}}", "fingerprint": "{{query["fp"]}}",
                "publicKey": "{{query["pbk"]}}", "shortId": "{{query["sid"]}}"
              }
            }
          }]
        }
        """;

    private Task<ProgramResult> RequestPageAsync() => _world.TryAsync(Curl("--max-time", "10", "http://site.test/"));

    private string[] Curl(params string[] arguments) => ["curl", "-fsS", "--socks5-hostname", $"127.0.0.1:{_port}", .. arguments];
}
