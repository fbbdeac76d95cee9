using System.Diagnostics;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using NexaLoak.Benchmarks.Phones.Device;
using NexaLoak.Benchmarks.Phones.Internet;
using NexaLoak.Benchmarks.Phones.Network;
using NexaLoak.Tests.Orchestrator.Dashboard;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Phones;

/// <summary>A customer of the default fleet uses a phone, and the seller uses the dashboard in a browser of a phone's width.</summary>
[Long]
internal sealed class CustomerMonthTests() : PhoneFixture(servers: 1)
{
    private const int PromisedSeconds = 60;

    private FleetServer Server => Fleet.Servers[0];

    [Test]
    public async Task A_customer_runs_out_updates_is_renewed_in_two_taps_and_is_back_without_another_update()
    {
        PhoneOptions options = PhoneWith(App.Xray) with { Subscription = await Fleet.AddUserAsync("ben") };
        (await Fleet.CommandAsync("users", "edit", "ben", "--quota", "2MB", "--expires", "30d")).Require();
        await using Phone phone = await Phone.StartAsync(options);
        await phone.RequestAsync(seconds: 30, "--output", "/dev/null", $"https://{Names.Ipv4Site}/bytes/3000000");
        await phone.Host.UntilAsync(() => phone.RequestPageAsync(seconds: 5), page => !page.IsSuccess, "the data runs out");

        string profile = await phone.UpdateAsync();
        Assert.That(profile, Does.Contain("used up its quota"));
        Assert.That((await phone.RequestPageAsync(seconds: 5)).IsSuccess, Is.False);

        await WithDashboardAsync(async page =>
        {
            await page.ShowsAsync("Over quota 1");
            await page.TapAsync("Renew: ben");
            await page.ShowsAsync("2 MB left");
            await page.InspectAsync("renew-in-list");
            await page.AnswerAsync("Renew for 30 days");
        });
        var clock = Stopwatch.StartNew();
        Assert.That(Server.Addresses, Does.Contain(await phone.LoadPageAsync()));

        await TestContext.Error.WriteLineAsync($"A page loaded {clock.Elapsed.TotalSeconds:0.0} s after the renewal.");
        Assert.That(clock.Elapsed.TotalSeconds, Is.AtMost(PromisedSeconds));
    }

    [Test]
    public async Task The_seller_frees_the_slot_of_an_old_phone_whose_name_stays_text()
    {
        const string Model = "<img src=x> Телефон";
        Uri url = await Fleet.AddUserAsync("carla");
        Assert.That((await Fleet.CommandAsync("users", "edit", "carla", "--devices", "1")).Require(), Does.Not.Contain("Warning"));
        Assert.That(await FetchAsync(new string('x', 20_000)), Does.Contain("balancers"), "a malformed ID");
        Assert.That(await FetchAsync("old-phone"), Does.Contain("balancers"));
        Assert.That(await FetchAsync("new-phone"), Does.Contain("Device limit reached").And.Not.Contain(Server.Subnet.Ipv4));
        JsonNode listed = JsonNode.Parse((await Fleet.CommandAsync("users", "devices", "list", "carla", "--json")).Require())!;
        Assert.That(listed["devices"]!.AsArray().Select(device => (string?)device!["model"]), Is.EqualTo([Model]));

        await WithDashboardAsync(async page =>
        {
            await page.TapAsync("carla");
            await page.ShowsAsync(Model);
            await page.InspectAsync("devices");
            await page.TapAsync($"Remove… {Model}");
            await page.AnswerAsync("Remove");
        });

        Assert.That(await FetchAsync("new-phone"), Does.Contain("balancers"));
        Assert.That(await FetchAsync("old-phone"), Does.Contain("Device limit reached"));

        async Task<string> FetchAsync(string id) =>
            (
                await Server.Host.RunAsync([
                    "curl",
                    "-fsSm20",
                    "--http1.1",
                    "-A",
                    App.Xray.UserAgent,
                    "-H",
                    $"x-hwid: {id}",
                    "-H",
                    $"x-device-model: {Model}",
                    url.AbsoluteUri,
                ])
            ).Require();
    }

    private async Task WithDashboardAsync(Func<DashboardDriver, Task> use)
    {
        Prerequisites.Require(File.Exists(DashboardDriver.AxePath), "axe-core", "Run: npm ci --prefix .ci/linters");
        string printed = (await Fleet.CommandAsync("dashboard")).Require();
        var link = new Uri(printed.Split().First(word => word.Contains("#log-in/", StringComparison.Ordinal)));

        // In place of the seller's SSH tunnel.
        await using var tunnel = new MeteredProxy(link, () => Server.Host.Network.Open(() => new TcpClient()));
        await using Browser browser = await Browser.StartAsync();
        var page = new DashboardDriver(browser, width: 390);
        await page.OpenAsync(new Uri(tunnel.Address, link.Fragment));
        await page.GoAsync("users");
        await use(page);
    }
}
