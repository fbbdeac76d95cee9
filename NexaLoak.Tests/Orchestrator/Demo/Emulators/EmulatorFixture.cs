using NexaLoak.Orchestrator.Demo.Emulators.Cloudflare;
using NexaLoak.Orchestrator.Providers.Dns.Cloudflare;

namespace NexaLoak.Tests.Orchestrator.Demo.Emulators;

/// <summary>A running emulator, and a real client on real sockets that has its token.</summary>
internal sealed class EmulatorFixture : IAsyncDisposable
{
    public const string ZoneName = "example.com";
    public const string Domain = "vpn.example.com";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("nexaloak-emulator-");

    private EmulatorFixture(CloudflareEmulator emulator)
    {
        Emulator = emulator;
        TokenFile = Path.Combine(_folder.FullName, "token");
        File.WriteAllText(TokenFile, $"{emulator.Token}\n");
        Client = CreateClient(Options);
        ServiceDomain = DomainIn(ZoneName, Domain);
    }

    public CloudflareEmulator Emulator { get; }

    public string TokenFile { get; }

    public CloudflareClient Client { get; }

    public CloudflareServiceDomain ServiceDomain { get; }

    public CloudflareOptions Options => new()
    {
        BaseAddress = Emulator.ApiBaseAddress,
        Token = new CloudflareTokenFile(TokenFile),
        RequestTimeout = TimeSpan.FromSeconds(30),
        ReadRetryDelay = TimeSpan.FromMilliseconds(1),
        RequestsPerSecond = 1000,
        RequestBurst = 1000,
    };

    public static async Task<EmulatorFixture> StartAsync(Func<CloudflareEmulatorOptions, CloudflareEmulatorOptions>? change = null)
    {
        var options = new CloudflareEmulatorOptions { ZoneName = ZoneName };
        return new EmulatorFixture(await CloudflareEmulator.StartAsync(change?.Invoke(options) ?? options, CancellationToken.None));
    }

    /// <summary>Any name in a zone, which is looked up unless its id is given.</summary>
    public CloudflareServiceDomain DomainIn(string zone, string domain, string? zoneId = null, int ttl = 60) =>
        new(Client, CloudflareZone.Named(Client, zone, zoneId), domain, ttl);

    public CloudflareClient CreateClient(CloudflareOptions options) => new(options);

    /// <summary>A plain HTTP client that knows nothing but the token.</summary>
    public HttpClient CreateHttpClient(string? token = null)
    {
        var http = new HttpClient { BaseAddress = Emulator.ApiBaseAddress };
        http.DefaultRequestHeaders.Add("Authorization", $"Bearer {token ?? Emulator.Token}");
        return http;
    }

    public async ValueTask DisposeAsync()
    {
        Client.Dispose();
        await Emulator.DisposeAsync();
        _folder.Delete(recursive: true);
    }
}
