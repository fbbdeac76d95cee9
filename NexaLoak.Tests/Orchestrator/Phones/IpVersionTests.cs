using NexaLoak.Benchmarks.Phones.Device;
using NexaLoak.Benchmarks.Phones.Internet;
using NexaLoak.Benchmarks.Phones.Network;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Phones;

/// <summary>Every combination of IP versions at the phone, the server and the site that has a path. A server always has IPv4.</summary>
internal abstract class IpVersionTests(IpVersions server) : PhoneFixture(servers: 1, server)
{
    private async Task AssertOpensAsync(App app, IpVersions versions, params string[] sites)
    {
        Prerequisites.Program("chromium");
        await using Phone phone = await Phone.StartAsync(PhoneWith(app) with { Versions = versions });

        string loaded = await phone.OpenInChromiumAsync($"https://{sites[0]}/embed/{string.Join('/', sites)}");

        Assert.That(loaded.Split(' '), Is.EqualTo(sites), () => phone.Host.LogTails);
        Assert.That(Fleet.Servers[0].Addresses, Does.Contain(await phone.LoadPageAsync()));
        await Eventually.HoldsAsync(async () => (await phone.CallAsync(TimeSpan.FromSeconds(0.2))).Any(double.IsFinite), "UDP returns");
    }

    [Long]
    internal sealed class Ipv4Server() : IpVersionTests(IpVersions.Ipv4)
    {
        [Test]
        public Task Chromium_opens_each_site_with_IPv4(
            [ValueSource(nameof(Apps))] App app,
            [Values(IpVersions.Ipv4, IpVersions.DualStack)] IpVersions phone
        ) => AssertOpensAsync(app, phone, Names.Ipv4Site, Names.DualStackSite);
    }

    [Nightly]
    internal sealed class DualStackServer() : IpVersionTests(IpVersions.DualStack)
    {
        [Test]
        public Task Chromium_opens_each_site([ValueSource(nameof(Apps))] App app, [Values] IpVersions phone) =>
            AssertOpensAsync(app, phone, Names.Ipv4Site, Names.DualStackSite, Names.Ipv6Site);
    }
}
