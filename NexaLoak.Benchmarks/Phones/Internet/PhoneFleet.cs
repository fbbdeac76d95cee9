using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using NexaLoak.Benchmarks.Phones.Device;
using NexaLoak.Benchmarks.Phones.Network;

namespace NexaLoak.Benchmarks.Phones.Internet;

/// <summary>A fleet with Xray, the default preset and the default timers, on a <see cref="MockInternet"/>. It needs no package.</summary>
internal sealed class PhoneFleet : IAsyncDisposable
{
    public const string Domain = $"vpn.{Zone}";

    private const string Zone = "example.com";
    private const int FirstProvider = 30;

    private readonly MockInternet _internet;
    private readonly IReadOnlyList<string> _program;
    private readonly List<FleetServer> _servers = [];

    private PhoneFleet(MockInternet internet, IReadOnlyList<string> program) => (_internet, _program) = (internet, program);

    public Carrier Carrier => _internet.Carrier;

    public IReadOnlyList<FleetServer> Servers => _servers;

    private VirtualHost First => _servers[0].Host;

    /// <summary>Starts it, and waits until all servers are in DNS.</summary>
    /// <param name="program">The command that starts any build of <c>nexaloak</c>, with absolute paths.</param>
    /// <param name="servers">The number of voters.</param>
    /// <param name="versions">Their addresses, which must include IPv4.</param>
    public static async Task<PhoneFleet> StartAsync(IReadOnlyList<string> program, int servers, IpVersions versions = IpVersions.Ipv4)
    {
        var fleet = new PhoneFleet(await MockInternet.StartAsync(Zone), program);
        try
        {
            await fleet.StartNodesAsync(servers, versions);
            await fleet.ApplyPresetAsync();
            return fleet;
        }
        catch
        {
            await fleet.DisposeAsync();
            throw;
        }
    }

    /// <summary>Adds a user, and returns the subscription's URL once every server lists all servers in it and serves the user.</summary>
    /// <remarks>
    /// A new engine gets further users only after its trial, and REALITY may delay handshakes in its first seconds. An app that
    /// starts in that time may use another server than its first until its next probe.
    /// </remarks>
    public async Task<Uri> AddUserAsync(string name)
    {
        string printed = (await CommandAsync("users", "add", name)).Require();
        string url = printed.Split().First(word => word.StartsWith("https://", StringComparison.Ordinal));
        foreach (FleetServer server in _servers)
        {
            await server.Host.UntilAsync(
                () => First.RunAsync("curl", "-fsSm20", "--connect-to", $"::{server.Subnet.Ipv4}:", "--user-agent", "sing-box", url),
                profile => _servers.Select(one => one.Subnet.Ipv4).Append("hysteria2").All(profile.Output.Contains),
                $"the subscription at {server.Name} is complete"
            );

            // It starts only once a page has loaded.
            await using Phone phone = await Phone.StartAsync(new PhoneOptions(Carrier, App.VisionLinkTo(server.Subnet.Ipv4), new Uri(url)));
        }

        return new Uri(url);
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_servers.Select(server => server.Host.DisposeAsync().AsTask()));
        await _internet.DisposeAsync();
    }

    private async Task StartNodesAsync(int count, IpVersions versions)
    {
        for (int number = 1; number <= count; number++)
        {
            VirtualHost host = await VirtualHost.CreateAsync(Carrier.Resolver(versions), Carrier.Trusted);
            _servers.Add(new FleetServer(host, new Subnet(FirstProvider + number, number, versions)));
            await _servers[^1].ConnectAsync(Carrier.Router);
        }

        await File.WriteAllTextAsync(First.PathOf("token"), _internet.CloudflareToken);
        string nodes = string.Join(',', _servers.Select(server => $"{server.Name}={server.Subnet.Ipv4}"));
        string init = $"node init --out fleet --nodes {nodes} --zone {Zone} --domain {Domain} --token-file token --engine xray";
        (await First.RunAsync([.. _program, .. init.Split(' ')])).Require();
        await Task.WhenAll(_servers.Select(server => server.StartAsync(_program, First.PathOf("fleet"))));
    }

    private async Task ApplyPresetAsync()
    {
        using ECDsa key = Certificates.Fleet.GetECDsaPrivateKey()!;
        await File.WriteAllLinesAsync(First.PathOf("tls.pem"), [Certificates.Fleet.ExportCertificatePem(), key.ExportPkcs8PrivateKeyPem()]);
        await First.SucceedsAsync(() => CommandAsync("secrets", "set", "domain-tls", "--file", "tls.pem"), "the fleet has a leader");
        await First.SucceedsAsync(() => CommandAsync("vpn", "preset", "reality"), "the fleet takes the preset");
        await First.UntilAsync(
            () => Task.FromResult(string.Join(' ', _internet.Resolver.AddressesOf(Domain))),
            published => _servers.SelectMany(server => server.Addresses).All(published.Contains),
            "all servers are in DNS"
        );
    }

    /// <summary>Runs a command of the CLI on the first server.</summary>
    public Task<CommandResult> CommandAsync(params string[] arguments) =>
        First.RunAsync([.. _program, .. arguments, "--config", FleetServer.Configuration]);
}
