using System.Net;
using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Provisioning;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.Mesh;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Dashboard;

/// <summary>What the dashboard and its events let in and out.</summary>
[Parallelizable]
[Slow]
public sealed class DashboardPageTests
{
    private const string Markup = "<img src=x onerror=\"document.title='taken'\"><script>document.title='taken'</script>";

    private Browser? _browser;

    [TearDown]
    public async Task LeaveThePageAsync()
    {
        if (_browser is not null)
        {
            await _browser.OpenAsync(new Uri("about:blank"));
        }
    }

    [OneTimeTearDown]
    public async Task StopAsync()
    {
        if (_browser is not null)
        {
            await _browser.DisposeAsync();
        }
    }

    [Test]
    public async Task Text_from_outside_stays_text()
    {
        Browser browser = await BrowserAsync();
        FakeLog log = Healthy();
        log.Send(new Command { ReportDomain = new ReportDomain { Error = Markup, Frozen = Markup } });
        await using SmallNode node = await SmallNode.StartAsync(log);

        await browser.OpenAsync(node.Address);
        await browser.ShowsAsync(Markup);

        Assert.That((await browser.EvaluateAsync("document.images.length + document.querySelectorAll('body script').length")).GetInt32(), Is.Zero);
        Assert.That((await browser.EvaluateAsync("document.title")).GetString(), Is.EqualTo("Needs you · NexaLoak"));
        string refused = "(() => { try { document.body.innerHTML = '<i>x</i>'; return false } catch { return true } })()";
        Assert.That((await browser.EvaluateAsync(refused)).GetBoolean(), Is.True, "the browser itself refuses to make markup of text");
    }

    [Test]
    public async Task On_a_phone_the_columns_fill_a_table_that_is_grouped_by_country()
    {
        const string UnusedPixels = """
            document.querySelector("table.servers").getBoundingClientRect().right
                - document.querySelector(".servers thead th:last-child").getBoundingClientRect().right
            """;
        Browser browser = await BrowserAsync();
        var log = new FakeLog();
        log.AddHealthyNodes(2);
        log.Send(FleetBuilder.Agree());
        log.Send(new Command { DescribeNode = new DescribeNode { Country = "de" } });
        await using SmallNode node = await SmallNode.StartAsync(log);
        await browser.OpenAsync(node.Address);
        await browser.ShowsAsync("No country");

        await browser.PaintAsync(width: 390, isDark: false);

        await Eventually.HoldsAsync(async () => (await browser.EvaluateAsync("innerWidth")).GetInt32() < 700, "the page is narrow");
        Assert.That((await browser.EvaluateAsync(UnusedPixels)).GetDouble(), Is.LessThan(10));
    }

    [Test]
    public async Task A_hidden_page_lets_go_of_its_stream_and_takes_it_up_again()
    {
        const string Closed = "import('./dashboard/api/live.js').then(live => live.stream.signal.aborted)";
        Browser browser = await BrowserAsync();
        FakeLog log = Healthy();
        await using SmallNode node = await SmallNode.StartAsync(log);
        await browser.OpenAsync(node.Address);
        await browser.ShowsAsync("Live, from n1");

        await ShowAsync(isHidden: true);
        Assert.That((await browser.EvaluateAsync(Closed)).GetBoolean(), Is.True);
        log.Send(new Command { ReportDomain = new ReportDomain { Error = "no answer" } });
        await ShowAsync(isHidden: false);

        await browser.ShowsAsync("no answer");

        Task ShowAsync(bool isHidden) => browser.EvaluateAsync(
            $"Object.defineProperty(document, 'hidden', {{ value: {(isHidden ? "true" : "false")}, configurable: true }}); "
            + "document.dispatchEvent(new Event('visibilitychange'))");
    }

    [Test]
    public async Task What_serves_and_what_it_lacks_is_shown_and_who_set_the_document()
    {
        Browser browser = await BrowserAsync();
        FakeLog log = Healthy();
        log.Send(FleetBuilder.Agree());
        await using SmallNode node = await SmallNode.StartAsync(log);
        await browser.OpenAsync(new Uri(node.Address, "#vpn"));
        await browser.ShowsAsync("The fleet has no VPN config yet");

        log.Send(new Command { SetVpnConfiguration = new SetVpnConfiguration { Document = "{}", Author = "alice" } });
        node.Vpn.OnAccepted(1, "V2Ray 4.34.0");
        node.Vpn.OnRunning();
        await browser.ShowsAsync("VPN service of n1: V2Ray 4.34.0 is running with version 1 of the VPN config");
        await browser.ShowsAsync("Version 1, set by alice on n1 at ");

        node.Vpn.OnRefused($"No file {Markup}");
        await browser.ShowsAsync("n1 cannot use the latest VPN config");
        await browser.ShowsAsync($"No file {Markup}");
    }

    [Test]
    public async Task A_server_that_is_being_rented_is_shown_with_its_stage_and_what_all_cost()
    {
        Browser browser = await BrowserAsync();
        FakeLog log = Healthy();
        log.Send(FleetBuilder.Agree());
        log.Send(new Command { SetMachineLimits = new SetMachineLimits { Limits = new MachineLimits(2, 2, 2, 10_000).ToRecord() } });
        await using SmallNode node = await SmallNode.StartAsync(log);
        await browser.OpenAsync(new Uri(node.Address, "#servers"));
        await browser.ShowsAsync("Live, from n1");

        log.Send(new Command { OrderMachine = new OrderMachine { Id = "0123456789abcdef", Cloud = "one", Region = "a", MonthlyCents = 416, Cause = "for a test" } });
        await browser.ShowsAsync("Managed: 1 server for 4.16 a month");
        await browser.ShowsAsync("one-1 · one/a: ordered since ");

        log.Send(new Command
        {
            StepMachine = new StepMachine { Id = "0123456789abcdef", From = MachineStage.Ordered, To = MachineStage.Ordered, Note = Markup },
        });
        await browser.ShowsAsync(Markup);
    }

    [Test]
    public async Task The_mesh_is_drawn_as_soon_as_there_is_one()
    {
        const string IsShown = "document.getElementById('mesh')?.checkVisibility() ?? false";
        Browser browser = await BrowserAsync();
        var log = new FakeLog();
        log.AddHealthyNodes(3);
        log.Send(FleetBuilder.Agree());
        await using SmallNode node = await SmallNode.StartAsync(log);
        await browser.OpenAsync(new Uri(node.Address, "#servers"));
        await browser.ShowsAsync("Live, from n1");
        Assert.That((await browser.EvaluateAsync(IsShown)).GetBoolean(), Is.False);

        log.Switch(isOn: true);
        log.Connect((1, 2, 7.5), (2, 3, 12));
        log.Send(new Command { SetWays = new SetWays { Detours = { new DetourRecord { From = 1, To = 3, Via = 2 } } } });
        await browser.ShowsAsync("3 of 3 servers are connected; 1 route is indirect");
        await browser.ShowsAsync("n1 → n2 → n3");
        Assert.That((await browser.EvaluateAsync(IsShown)).GetBoolean(), Is.True);
        Assert.That((await browser.EvaluateAsync("[...document.querySelectorAll('#mesh .latency')].map(text => text.textContent).join()")).GetString(), Is.EqualTo("7.5 ms,12 ms"));
    }

    [Test]
    public async Task An_operation_names_its_domain_unless_it_is_the_configured_one()
    {
        FakeLog log = Healthy();
        log.Send(FleetBuilder.Agree());
        foreach (string name in (string[])["old.example.com", "vpn.example.com"])
        {
            log.Send(new Command { ServeName = new ServeName { Name = name } });
            Command assign = FleetBuilder.Assign(1);
            assign.BeginOperation.AssignIp.Domain = name;
            Assert.That(log.Send(assign).Accepted, Is.True);
        }

        await using SmallNode node = await SmallNode.StartAsync(log);
        using var http = new HttpClient();
        JsonElement status = JsonElement.Parse(await http.GetStringAsync(new Uri(node.Address, "api/v1/status")));

        Assert.That(
            status.GetProperty("operations").EnumerateArray().Select(operation => operation.GetProperty("domain").GetString()),
            Is.EqualTo(new[] { "old.example.com", null }));
    }

    [Test]
    public async Task A_change_is_sent_at_once_and_alone()
    {
        FakeLog log = Healthy();
        await using SmallNode node = await SmallNode.StartAsync(log);
        using var http = new HttpClient();
        using var events = new StreamReader(await http.GetStreamAsync(new Uri(node.Address, "api/v1/events")));

        JsonElement all = await NextAsync(events);
        log.Send(new Command { ReportDomain = new ReportDomain { Error = "no answer" } });

        // After a stall, a heartbeat can precede the change.
        JsonElement change = await Eventually.ReadsAsync(() => NextAsync(events), next => NamesOf(next) is not ["at"], "a change is sent");

        string[] parts =
        [
            "advice", "announcements", "at", "countries", "domain", "incidents", "mesh", "networks", "operations", "otherDashboards",
            "problems", "raft", "rented", "servedBy", "servers", "traffic", "verdict", "vpn",
        ];
        Assert.That(NamesOf(all), Is.EqualTo(parts));
        Assert.That(change.GetProperty("domain").GetProperty("error").GetString(), Is.EqualTo("no answer"));
        Assert.That(NamesOf(change), Does.Not.Contain("incidents").And.Not.Contain("raft"));
        Assert.That(NamesOf(await NextAsync(events)), Is.EqualTo(new[] { "at" }), "a sign of life");
    }

    [TestCase("127.0.0.1", "/", HttpStatusCode.OK)]
    [TestCase("localhost:7480", "/dashboard", HttpStatusCode.OK)]
    [TestCase("[::1]:7480", "/dashboard/page.js", HttpStatusCode.OK)]
    [TestCase("STATUS.example.org", "/dashboard/page.css", HttpStatusCode.OK)]
    [TestCase("evil.example.net", "/", HttpStatusCode.MisdirectedRequest)]
    [TestCase("evil.example.net", "/api/v1/events", HttpStatusCode.MisdirectedRequest)]
    [TestCase("127.0.0.1.example.net", "/dashboard/page.js", HttpStatusCode.MisdirectedRequest)]
    [TestCase("evil.example.net", "/api/v1/status", HttpStatusCode.MisdirectedRequest)]
    [TestCase("evil.example.net", "/api/v1/nodes", HttpStatusCode.MisdirectedRequest)]
    [TestCase("evil.example.net", "/api/v1/incidents", HttpStatusCode.MisdirectedRequest)]
    [TestCase("10.0.0.1:7480", "/api/v1/status", HttpStatusCode.OK)]
    [TestCase("localhost:7480", "/api/v1/nodes", HttpStatusCode.OK)]
    [TestCase("status.example.org", "/api/v1/incidents", HttpStatusCode.OK)]
    [TestCase("n1:7480", "/api/v1/status", HttpStatusCode.OK)]
    [TestCase("n1.fleet.internal.:7480", "/api/v1/status", HttpStatusCode.OK)]
    [TestCase("n1.EXAMPLE.com:7480", "/api/v1/status", HttpStatusCode.OK)]
    [TestCase("any.example.net", "/healthz", HttpStatusCode.OK)]
    [TestCase("any.example.net", "/readyz", HttpStatusCode.OK)]
    public async Task Only_known_names_lead_to_the_fleet_and_any_to_the_state_of_the_process(string host, string path, HttpStatusCode expected)
    {
        await using SmallNode node = await SmallNode.StartAsync(Healthy());
        using var http = new HttpClient();
        using var request = new HttpRequestMessage(HttpMethod.Get, new Uri(node.Address, path)) { Headers = { Host = host } };
        using HttpResponseMessage answer = await http.SendAsync(request);

        Assert.That(answer.StatusCode, Is.EqualTo(expected));
        if (expected == HttpStatusCode.OK && (path == "/" || path.StartsWith("/dashboard", StringComparison.Ordinal)))
        {
            Assert.That(answer.Headers.GetValues("Content-Security-Policy").Single(), Does.StartWith("default-src 'none'").And.Not.Contain("unsafe"));
        }
    }

    [Test]
    public async Task A_command_that_asks_by_an_unknown_name_is_told_what_to_do()
    {
        await using WebApplication node = StubServer.Build();
        node.Run(context =>
        {
            context.Response.StatusCode = StatusCodes.Status421MisdirectedRequest;
            return Task.CompletedTask;
        });
        await node.StartAsync();

        ProgramResult said = await ProgramRun.RunAsync("status", "--api", node.Urls.Single());

        Assert.That(said.ExitCode, Is.EqualTo(1));
        Assert.That(string.Join(' ', said.Errors), Does.Contain("api.name").And.Not.Contain("'nexaloak doctor' there"));
    }

    [Test]
    public async Task The_domain_is_the_leaders_and_a_silent_server_with_a_note_stays_in_it()
    {
        var log = new FakeLog();
        log.AddHealthyNodes(2);
        log.AgreeAndServe("new.example.com", 2);
        var listing = new DomainListing();
        listing.Published.AddRange(((int[])[1, 2]).Select(node => new PublishedRecord { Address = FleetBuilder.Address(node), Node = $"n{node}", Term = 1 }));
        log.Send(new Command { ReportDomain = new ReportDomain { Listing = listing } });
        log.Send(FleetBuilder.Judge(2, NodeHealth.Healthy, ControlState.Unreachable));
        var note = new AddressNote { Address = FleetBuilder.Address(2), Text = "Somebody keeps changing the record." };
        Assert.That(log.Send(new Command { ReportRecords = new ReportRecords { Notes = { note } } }).Accepted, Is.True);
        await using SmallNode node = await SmallNode.StartAsync(log);
        using var http = new HttpClient();
        using var events = new StreamReader(await http.GetStreamAsync(new Uri(node.Address, "api/v1/events")));

        JsonElement domain = (await NextAsync(events)).GetProperty("domain");

        Assert.That(domain.GetProperty("name").GetString(), Is.EqualTo("new.example.com"), "and not what this node is configured with");
        Assert.That(domain.GetProperty("keeps").EnumerateArray().Select(server => server.GetString()), Is.EqualTo(new[] { "n1", "n2" }));
        Assert.That(domain.GetProperty("changes").GetArrayLength(), Is.Zero);
    }

    [Test]
    public async Task The_page_words_a_length_of_time_as_the_command_does()
    {
        int[] seconds = [0, 89, 90, 119, 3_599, 5_399, 5_400, 6_000, 172_799, 172_800, 216_000];
        Browser browser = await BrowserAsync();
        await using SmallNode node = await SmallNode.StartAsync(Healthy());
        await browser.OpenAsync(node.Address);
        await browser.ShowsAsync("Live, from n1");

        JsonElement shown = await browser.EvaluateAsync(
            $"import('./dashboard/ui/format.js').then(({{ duration }}) => "
                + $"[{string.Join(',', seconds)}].map(time => duration(time + 0.9)))");

        Assert.That(shown.EnumerateArray().Select(text => text.GetString()), Is.EqualTo(seconds.Select(time => Words.Duration(time * 1_000L + 900))));
    }

    // Each node has its own port, so the tests share no storage.
    private async Task<Browser> BrowserAsync() => _browser ??= await Browser.StartAsync();

    private static FakeLog Healthy()
    {
        var log = new FakeLog();
        log.AddHealthyNodes(1);
        return log;
    }

    private static async Task<JsonElement> NextAsync(StreamReader events)
    {
        string? line = await events.ReadLineAsync().WaitAsync(Eventually.Limit);
        Assert.That(await events.ReadLineAsync().WaitAsync(Eventually.Limit), Is.Empty);
        return JsonElement.Parse(line!["data: ".Length..]);
    }

    private static string[] NamesOf(JsonElement parts) => [.. parts.EnumerateObject().Select(part => part.Name).Order(StringComparer.Ordinal)];
}
