using System.Net;
using System.Net.Sockets;
using NexaLoak.Orchestrator.Demo.Emulators.Cloudflare;
using NexaLoak.Orchestrator.Demo.Observation;
using NexaLoak.Orchestrator.Providers.Dns;
using NexaLoak.Orchestrator.Providers.Dns.Cloudflare;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Demo;

/// <summary>The demo's DNS queries, against the emulated name server.</summary>
public sealed class AddressResolverTests
{
    private const string Domain = "vpn.example.com";

    [Test]
    public async Task Answers_are_current_and_sorted_and_an_error_is_not_an_empty_answer()
    {
        using var folder = new TempDirectory();
        await using CloudflareEmulator cloud = await Alone.StartCloudAsync();
        string token = Path.Combine(folder.Path, "token");
        await File.WriteAllTextAsync(token, cloud.Token);
        using var client = new CloudflareClient(
            new CloudflareOptions
            {
                BaseAddress = cloud.ApiBaseAddress,
                Token = new CloudflareTokenFile(token),
                RequestTimeout = Eventually.Limit,
            }
        );
        var domain = new CloudflareServiceDomain(client, CloudflareZone.Named(client, cloud.ZoneName, cloud.ZoneId), Domain, 60);
        var resolver = new AddressResolver(cloud.DnsEndPoint, Eventually.Limit);
        Assert.That(await resolver.QueryAsync(Domain, default), Is.Empty);

        await domain.AssignAsync("192.0.2.10", new RecordOwner("c1", "n1", 1), default);
        await domain.AssignAsync("192.0.2.9", new RecordOwner("c1", "n2", 1), default);

        IPAddress[] expected = [IPAddress.Parse("192.0.2.9"), IPAddress.Parse("192.0.2.10")];
        Assert.That(await resolver.QueryAsync(Domain, default), Is.EqualTo(expected));
        Assert.That(resolver.Query(Domain), Is.EqualTo(expected));
        await Assert.ThatAsync(() => resolver.QueryAsync("example.org", default), Throws.TypeOf<IOException>());
    }

    [Test]
    public async Task Silence_is_an_error_and_cancellation_is_not()
    {
        using var silent = new UdpClient(new IPEndPoint(IPAddress.Loopback, 0));
        var server = (IPEndPoint)silent.Client.LocalEndPoint!;
        var impatient = new AddressResolver(server, TimeSpan.FromMilliseconds(50));
        await Assert.ThatAsync(() => impatient.QueryAsync(Domain, default), Throws.TypeOf<IOException>());
        Assert.That(() => impatient.Query(Domain), Throws.TypeOf<IOException>());

        using var stop = new CancellationTokenSource();
        Task query = new AddressResolver(server, Eventually.Limit).QueryAsync(Domain, stop.Token);
        await stop.CancelAsync();
        await Assert.ThatAsync(() => query, Throws.InstanceOf<OperationCanceledException>());
    }
}
