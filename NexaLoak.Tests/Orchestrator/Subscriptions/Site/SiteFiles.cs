using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Server;
using NexaLoak.Tests.Orchestrator.Vpn;

namespace NexaLoak.Tests.Orchestrator.Subscriptions.Site;

/// <summary>The folder of a server that has a certificate for the site.</summary>
internal sealed class SiteFiles : IDisposable
{
    public const string Page = "probe-page";
    public const string Reality =
        """{ "port": 443, "streamSettings": { "security": "reality", "realitySettings": { "target": "${site}" } } }""";

    private readonly TempDirectory _folder = new();

    public SiteFiles() =>
        Server = new VpnSite("n1", IPAddress.Loopback, _folder.Path, _folder.Path, [])
        {
            Domain = SiteCertificate.Domain,
            SiteSocket = Path.Combine(_folder.Path, "site.sock"),
            SiteHttpSocket = Path.Combine(_folder.Path, "http.sock"),
            GateSocket = Path.Combine(_folder.Path, "gate.sock"),
            Page = Path.Combine(_folder.Path, "page.sock"),
        };

    public VpnSite Server { get; set; }

    public SiteNames Names { get; set; } = new([SiteCertificate.Domain], IsHidden: false, AdminCertificate: "");

    public FakeCertificate Certificate { get; } = new() { Pem = CreatePem() };

    public static string CreatePem()
    {
        using X509Certificate2 certificate = SelfSigned.Create(SiteCertificate.Domain);
        using ECDsa key = certificate.GetECDsaPrivateKey()!;
        return $"{certificate.ExportCertificatePem()}\n{key.ExportPkcs8PrivateKeyPem()}\n";
    }

    /// <summary>The engine's config for these options and this inbound.</summary>
    public JsonObject Merge(string options = "{}", string inbound = Reality)
    {
        JsonObject root = OperatorDocument
            .Parse($$"""{ "inbounds": [{{inbound}}], "nexaloak": { "site": {{options}} } }""", "test")
            .ToJson();
        SiteMerger.Add(root, Server.Sockets, Page, () => new CertificateFile(Server, Certificate).ProvideFiles(Server.Domain), Names);
        return root;
    }

    /// <summary>A client that connects as Xray does for a visitor at 192.0.2.7.</summary>
    public HttpClient Visitor()
    {
        var handler = new SocketsHttpHandler { UseProxy = false, ConnectCallback = (_, _) => ConnectAsync(Server.SiteSocket) };
        handler.SslOptions.RemoteCertificateValidationCallback = SiteCertificate.IsSame;
        return new HttpClient(handler) { BaseAddress = new Uri($"https://{SiteCertificate.Domain}"), Timeout = Eventually.Limit };
    }

    public void Dispose() => _folder.Dispose();

    /// <summary>Connects to a socket of the site as the engine does for a visitor of 203.0.113.1.</summary>
    public static async ValueTask<Stream> ConnectAsync(string path, string visitor = "192.0.2.7")
    {
        var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        await socket.ConnectAsync(new UnixDomainSocketEndPoint(path));
        await socket.SendAsync(Encoding.ASCII.GetBytes($"PROXY TCP4 {visitor} 203.0.113.1 50000 443\r\n"));
        return new NetworkStream(socket, ownsSocket: true);
    }
}
