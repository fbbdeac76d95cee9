using System.Net;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using NexaLoak.Orchestrator.Demo.Chaos.History;
using NexaLoak.Orchestrator.Demo.Networks;
using NexaLoak.Orchestrator.Processes;

namespace NexaLoak.Orchestrator.Demo.Chaos.Observers;

/// <summary>A real Xray or sing-box that runs the failover profile of a subscription.</summary>
internal sealed partial class ProfileApp : IAsyncDisposable
{
    private const int XrayPort = 10_808;
    private const int SingBoxPort = 10_809;

    // Only the app sees the mount.
    private const string WithResolver = """mount --bind "$0" /etc/resolv.conf && exec "$@" """;

    private readonly ChildProcess _process;
    private readonly HttpClient _browser;

    private ProfileApp(ChildProcess process, Machine network, int port, Dictionary<string, string> endpoints)
    {
        (_process, Endpoints) = (process, [.. endpoints.Values]);
        process.Said += line =>
        {
            if (endpoints.TryGetValue(FindOutbound(line), out string? endpoint))
            {
                Routed?.Invoke(endpoint);
            }
        };
        var handler = new SocketsHttpHandler { Proxy = new WebProxy($"socks5://127.0.0.1:{port}"), ConnectCallback = network.ConnectAsync };
        _browser = new HttpClient(handler) { Timeout = TimeSpan.FromSeconds(4), DefaultRequestHeaders = { ConnectionClose = true } };
    }

    /// <summary>Receives the endpoint through which the app sends each request.</summary>
    public event Action<string>? Routed;

    /// <summary>The endpoints among which it fails over.</summary>
    public IReadOnlyList<string> Endpoints { get; }

    /// <summary>Starts the app. Its profile keeps the failover settings, and gets a local probe URL, SOCKS, and the emulated DNS.</summary>
    public static async Task<ProfileApp> StartAsync(
        NetworkFleet fleet,
        string app,
        Machine network,
        string profile,
        string certificate,
        CancellationToken cancellationToken
    )
    {
        bool isXray = app == ClientHistory.Xray;
        JsonObject config = (isXray ? JsonNode.Parse(profile)![0]! : JsonNode.Parse(profile)!).AsObject();
        config.Remove("dns");
        Dictionary<string, string> endpoints = isXray ? AdaptXray(config) : AdaptSingBox(config);
        string file = Path.Combine(fleet.Folder, $"{app}-{network.Name}.json");
        await File.WriteAllTextAsync(file, config.ToJsonString(), cancellationToken);
        await File.WriteAllTextAsync($"{file}.dns", $"nameserver {NetworkWorld.Border}\n", cancellationToken);
        ChildProcess process = await fleet.Launcher.StartAsync(
            app,
            network.Run(["sh", "-c", WithResolver, $"{file}.dns", "env", $"SSL_CERT_FILE={certificate}", app, "run", "-c", file])
        );
        return new ProfileApp(process, network, isXray ? XrayPort : SingBoxPort, endpoints);
    }

    /// <summary>The outbound's tag in an app's log line for a user's request; empty for any other line, such as a probe.</summary>
    public static string FindOutbound(string line) => RequestLine().Match(line).Groups["tag"].Value;

    /// <summary>Loads a page over a new connection.</summary>
    /// <exception cref="DemoException">The app has exited.</exception>
    public async Task<bool> BrowseAsync(CancellationToken cancellationToken)
    {
        if (_process.Exited.IsCompleted)
        {
            string output = string.Join(' ', _process.LastLines.TakeLast(2));
            throw new DemoException(
                $"{_process.Name} ended with {ExitStatus.Describe(await _process.Exited)}: {output} Check its version."
            );
        }

        try
        {
            var page = new Uri(Website.Origin + Website.PathOf(ChaosHistory.PageBytes));
            return (await _browser.GetByteArrayAsync(page, cancellationToken)).Length == ChaosHistory.PageBytes;
        }
        catch (Exception error)
            when (error is HttpRequestException or IOException
                || (error is OperationCanceledException && !cancellationToken.IsCancellationRequested)
            )
        {
            return false;
        }
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        _browser.Dispose();
        await _process.DisposeAsync();
    }

    // sing-box logs a user's connection with its ID and age.
    [GeneratedRegex(@" accepted \S+ \[(?:\S+ -> )?(?<tag>.+)\]|s\] outbound/\w+\[(?<tag>.+)\]: outbound connection to ")]
    private static partial Regex RequestLine();

    private static string EndpointOf(JsonNode? host, JsonNode? port) =>
        IPAddress.TryParse((string?)host, out _) ? $"{host}:{port}" : ChaosHistory.ByName;

    // Returns the endpoints by tag.
    private static Dictionary<string, string> AdaptXray(JsonObject config)
    {
        config["inbounds"] = new JsonArray(
            new JsonObject
            {
                ["protocol"] = "socks",
                ["listen"] = "127.0.0.1",
                ["port"] = XrayPort,
            }
        );
        config["observatory"]!["probeUrl"] = Website.ProbeUrl;
        Dictionary<string, string> endpoints = [];
        foreach (JsonNode? outbound in config["outbounds"]!.AsArray())
        {
            if (outbound!["settings"]?["vnext"]?[0] is { } server)
            {
                endpoints[(string)outbound["tag"]!] = EndpointOf(server["address"], server["port"]);
            }
        }

        return endpoints;
    }

    private static Dictionary<string, string> AdaptSingBox(JsonObject config)
    {
        config["inbounds"] = new JsonArray(
            new JsonObject
            {
                ["type"] = "socks",
                ["listen"] = "127.0.0.1",
                ["listen_port"] = SingBoxPort,
            }
        );
        config.Remove("experimental");
        config["log"] = new JsonObject { ["level"] = "info" };
        config["route"] = new JsonObject { ["final"] = config["route"]!["final"]!.DeepClone() };
        JsonNode[] outbounds = [.. config["outbounds"]!.AsArray().OfType<JsonNode>()];
        JsonNode[] groups = Array.FindAll(outbounds, outbound => (string?)outbound["type"] == "urltest");
        Array.ForEach(groups, group => group["url"] = Website.ProbeUrl);
        HashSet<string?> members = [.. groups[0]["outbounds"]!.AsArray().Select(tag => (string?)tag)];
        return outbounds
            .Where(one => members.Contains((string?)one["tag"]))
            .ToDictionary(one => (string)one["tag"]!, one => EndpointOf(one["server"], one["server_port"]));
    }
}
