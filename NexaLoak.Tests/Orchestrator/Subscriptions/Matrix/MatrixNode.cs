using System.Buffers.Text;
using System.Globalization;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using NexaLoak.Orchestrator.Demo.Emulators.Cloudflare;
using NexaLoak.Tests.Orchestrator.Vpn;

namespace NexaLoak.Tests.Orchestrator.Subscriptions.Matrix;

/// <summary>
/// One node that serves <c>ENGINE.json</c> of this folder, with a reverse proxy and a website. Free ports replace the file's 200xx.
/// </summary>
internal sealed partial class MatrixNode : IAsyncDisposable
{
    public const int ServicePort = 20000;
    public const string RecordedId = "3f0c7b4e-7e1c-4b0c-9d6e-0a4b5a0f9f11";

    private const int ProxiedPort = 20081;
    private const int ProxyPort = 20082;
    private const int WebsitePort = 20099;

    private readonly Dictionary<int, int> _ports = [];
    private readonly CloudflareEmulator _cloud;
    private readonly FleetFiles _files;
    private readonly X509Certificate2 _certificate;
    private readonly LoopbackServer _website;
    private readonly LoopbackServer _proxy;
    private readonly ProgramRun _node;

    private MatrixNode(CloudflareEmulator cloud, Core engine, string body)
    {
        _cloud = cloud;
        _files = new FleetFiles(plan => Alone.Reaching(cloud, plan) with { VpnPort = PortFor(ServicePort) });
        _files.Edit(root =>
        {
            (root["vpn"]!["run"], root["vpn"]!["engine"], root["vpn"]!["program"]) = ("child", engine.Name, engine.Program);
            root["detection"]!["checkTargets"] = new JsonArray();
        });
        foreach ((string name, string key) in Keys)
        {
            File.WriteAllText(Path.Combine(Folder, name), key);
        }

        File.WriteAllText(Document, Port().Replace(Template(engine.Name), port => $"{PortFor(Number(port))}"));
        string certificate = SelfSigned.Write(Folder, "site", SiteCertificate.Domain, SiteCertificate.Domain);
        _certificate = X509Certificate2.CreateFromPemFile(certificate, Path.ChangeExtension(certificate, "key"));
        _website = Website.Start(PortFor(WebsitePort), body);
        _proxy = new LoopbackServer(PortFor(ProxyPort), TerminateTlsAsync);
        _node = _files.Serve();
    }

    /// <summary>The files that the configs name, with throw-away keys.</summary>
    public static IReadOnlyDictionary<string, string> Keys { get; } =
        new Dictionary<string, string>
        {
            ["reality.key"] = Key(32),
            ["x25519.key"] = $"mlkem768x25519plus.random.0s.100-111-1111.{Key(32)}",
            ["mlkem.key"] = $"mlkem768x25519plus.native.600s.{Key(64)}",
        };

    public string Folder => Path.GetDirectoryName(_files.Config)!;

    public string Document => Path.Combine(_files.Root, "document.json");

    public IEnumerable<string> Log => _node.Output.Concat(_node.Errors);

    public static string Template(string engine) =>
        File.ReadAllText(Path.Combine(Repository.Root, "NexaLoak.Tests", "Orchestrator", "Subscriptions", "Matrix", $"{engine}.json"));

    public static async Task<MatrixNode> StartAsync(Core engine, string body)
    {
        CloudflareEmulator cloud = await Alone.StartCloudAsync();
        return new MatrixNode(cloud, engine, body);
    }

    public Task WaitAsync() => _files.WaitForLeaderAsync();

    /// <summary>Runs a command that must succeed, and returns its output.</summary>
    public async Task<IReadOnlyList<string>> RunAsync(params string[] arguments)
    {
        ProgramResult result = await ProgramRun.RunAsync([.. arguments, "--config", _files.Config]);
        result.Require();
        return result.Output;
    }

    /// <summary>Loads a subscription in all its forms, as soon as the engine serves it.</summary>
    public async Task<Handout> SubscribeAsync(string url)
    {
        using var handler = new SocketsHttpHandler { UseProxy = false, ConnectCallback = ConnectToLoopbackAsync };
        handler.SslOptions.RemoteCertificateValidationCallback = SiteCertificate.IsSame;
        using var http = new HttpClient(handler);
        return new Handout(
            Encoding.UTF8.GetString(Convert.FromBase64String(await GetAsync("links"))).Split('\n'),
            JsonNode.Parse(await GetAsync("xray"))!.AsArray(),
            JsonNode.Parse(await GetAsync("sing-box"))!.AsObject(),
            JsonNode.Parse(await GetAsync("clash"))!.AsObject()
        );

        async Task<string> GetAsync(string form)
        {
            string? body = null;
            await Eventually.HoldsAsync(
                async () =>
                {
                    try
                    {
                        body = await http.GetStringAsync(new Uri($"{url}/{form}"));
                    }
                    catch (HttpRequestException)
                    {
                        // The engine is still starting.
                        await Task.Delay(TimeSpan.FromMilliseconds(250));
                    }

                    return body is not null;
                },
                $"the subscription has the form {form}"
            );
            return body!;
        }
    }

    /// <summary>A text with the template's ports, and a fixed UUID.</summary>
    public string Normalize(string text) =>
        AnyPort()
            .Replace(Uuid().Replace(text, RecordedId), port =>
                _ports.FirstOrDefault(pair => pair.Value == Number(port)) is { Key: > 0 } pair ? $"{pair.Key}" : port.Value
            );

    public async ValueTask DisposeAsync()
    {
        _node.Dispose();
        _proxy.Dispose();
        _website.Dispose();
        _certificate.Dispose();
        _files.Dispose();
        await _cloud.DisposeAsync();
    }

    private static string Key(int length) => Base64Url.EncodeToString([.. Enumerable.Range(1, length).Select(number => (byte)number)]);

    private static int Number(Match match) => int.Parse(match.Value, CultureInfo.InvariantCulture);

    private static async ValueTask<Stream> ConnectToLoopbackAsync(SocketsHttpConnectionContext context, CancellationToken stop)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        try
        {
            await socket.ConnectAsync(IPAddress.Loopback, context.DnsEndPoint.Port, stop);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    private async Task TerminateTlsAsync(Stream client, CancellationToken stop)
    {
        await using var tls = new SslStream(client);
        await tls.AuthenticateAsServerAsync(new SslServerAuthenticationOptions { ServerCertificate = _certificate }, stop);
        await LoopbackServer.ForwardAsync(tls, _ports[ProxiedPort], stop);
    }

    public int PortFor(int port) => _ports.TryGetValue(port, out int free) ? free : _ports[port] = Alone.FreePort();

    [GeneratedRegex(@"\b200\d\d\b")]
    private static partial Regex Port();

    [GeneratedRegex(@"(?<=:""?)\d{5}\b")]
    private static partial Regex AnyPort();

    [GeneratedRegex("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}")]
    private static partial Regex Uuid();
}
