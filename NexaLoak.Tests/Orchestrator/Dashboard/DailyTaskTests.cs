using System.Diagnostics;
using System.Net.Http.Headers;
using System.Net.Http.Json;
using System.Text.Json;
using System.Text.Json.Nodes;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Dashboard;

/// <summary>An operator's daily work in Chromium, on a real fleet with 5,000 users. One of them, the demo's Anna, is connected.</summary>
[Platform(Include = "Linux", Reason = "The demo needs the whole of 127.0.0.0/8.")]
[NonParallelizable]
[Long]
public sealed class DailyTaskTests
{
    private const long Gigabyte = 1L << 30;
    private const string Name = "فروشگاه/1042 <b>%2F";
    private const string Note = "پرداخت با Visa انجام شد!";

    private Browser _browser = null!;
    private DemoProcess _demo = null!;
    private MeteredProxy _proxy = null!;
    private HttpClient _api = null!;
    private DashboardDriver _page = null!;
    private string _prefix = "";

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        Prerequisites.Require(File.Exists(DashboardDriver.AxePath), "axe-core", "Run: npm ci --prefix .ci/linters");

        _browser = await Browser.StartAsync();
        _demo = await DemoProcess.StartAsync("--nodes", "3");
        Prerequisites.Require(_demo.VpnPidOf("n1") is not null, "v2ray");

        var link = new Uri(_demo.Ready.GetProperty("log_in").GetString()!);
        _proxy = new MeteredProxy(link);
        _page = new DashboardDriver(_browser, 1440);
        await _page.OpenAsync(new Uri(_proxy.Address, link.Fragment));
        _api = new HttpClient { BaseAddress = new Uri(link, "/api/v2/") };
        _api.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", await _page.ReadAsync("storedToken()"));
        await ImportAsync("tg", 101, 4_899, number => 20 + (number % 90));
        await Eventually.HoldsAsync(async () => (await UserAsync("Anna")).GetProperty("online").GetBoolean(), "Anna's traffic is counted");
    }

    [OneTimeTearDown]
    public async Task StopAsync()
    {
        if (_browser is not null)
        {
            await _browser.DisposeAsync();
        }

        if (_proxy is not null)
        {
            await _proxy.DisposeAsync();
        }

        _api?.Dispose();
        _demo?.Dispose();
    }

    [Test]
    public async Task An_operator_does_the_ten_daily_tasks_in_a_new_tab([Values(390, 1440)] int width)
    {
        // The tasks remove these users.
        _prefix = $"old{width}";
        await ImportAsync(_prefix, 1, 100, number => number <= 98 ? -5 : 2);
        _page = new DashboardDriver(_browser, width);
        await _page.OpenAsync(_proxy.Address);

        await SeeTheFleetAsync();
        await ListUsersAsync();
        await AddAndHandOverAsync();
        await FindByUuidAsync();
        await ExtendAndEditAsync();
        await DisableResetAndReplaceLinksAsync();
        await DiagnoseAsync();
        await ChangeManyAsync();
        await AnnounceAndWithdrawAsync();
        await DrainAndReadTheLogAsync();
    }

    // This view polls everything that any other view polls.
    [Test]
    public async Task An_idle_page_with_an_open_user_transfers_less_than_5_MB_an_hour()
    {
        const string Polls = "performance.getEntriesByType('resource').filter(entry => entry.name.includes('audit-entries')).length";
        await _page.OpenAsync(new Uri(_proxy.Address, "#user/Anna"));
        await _page.ShowsAsync("Usage by day");

        await NextPollAsync();
        (long before, long started) = (_proxy.Bytes, Stopwatch.GetTimestamp());
        await NextPollAsync();

        double megabytes = (_proxy.Bytes - before) / 1e6 / Stopwatch.GetElapsedTime(started).TotalHours;
        await TestContext.Progress.WriteLineAsync($"{megabytes:0.00} MB an hour");
        Assert.That(megabytes, Is.InRange(0.1, 5));

        async Task NextPollAsync() => await _page.WaitAsync($"{Polls} > {await _page.ReadAsync(Polls)}");
    }

    private async Task SeeTheFleetAsync()
    {
        await _page.ShowsAsync("All well: 3 of 3 servers serve");
        await _page.ListsAsync("1–25 of 5,000 users", "Anna");
        await _page.InspectAsync("fleet");
    }

    private async Task ListUsersAsync()
    {
        await _page.TapAsync("Last");
        await _page.ListsAsync("4,976–5,000 of 5,000 users", "tg_4975");
        await _page.TapAsync("Previous");
        await _page.ListsAsync("4,951–4,975 of 5,000 users", "tg_4950");
        await _page.InspectAsync("users", isDark: true);
        await _page.ChooseAsync("Sort by", "Most used");
        await _page.ListsAsync("1–25 of 5,000 users", "tg_4999");
        await _page.ChooseAsync("Show", "Online");
        await _page.ListsAsync("1 user", "Anna");
        await _page.ChooseAsync("Show", "Expiring in 3 days");
        await _page.ListsAsync("2 users", $"{_prefix}_0100");
        await _page.ChooseAsync("Show", "All users");
        await _page.ListsAsync("1–25 of 5,000 users", "tg_4999");
    }

    private async Task AddAndHandOverAsync()
    {
        await _page.TapAsync("Add a user");
        await _page.TypeAsync("Name", Name);
        await _page.TypeAsync("Expires", "۳۰");
        await _page.TapAsync("On hold");
        await _page.TypeAsync("Quota", "plenty");
        await _page.TypeAsync("Usage resets", "monthly:15");
        await _page.TypeAsync("Devices", "۲");
        await _page.TypeAsync("Groups", "premium, shop");
        await _page.TypeAsync("Note", Note);
        await _page.TapAsync("Add");
        await _page.ShowsAsync("plenty");
        await _page.InspectAsync("add");
        await _page.TypeAsync("Quota", "1,5GB");
        await _page.AnswerAsync("Add");
        foreach (string fact in (string[])[Name, Note, "30 days after first use", "of 1.5 GB", "on day 15", "0 of 2", "premium, shop"])
        {
            await _page.ShowsAsync(fact);
        }

        await _page.WaitAsync("document.querySelectorAll('#page bdi:dir(rtl)').length === 2");
        await _page.InspectAsync("user");
        var permissions = new JsonObject { ["permissions"] = new JsonArray("clipboardReadWrite", "clipboardSanitizedWrite") };
        await _browser.CallAsync("Browser.grantPermissions", permissions);
        await _page.TapAsync("Copy subscription");
        await _page.ShowsAsync("Copied.");
        JsonElement copied = await _browser.EvaluateAsync("navigator.clipboard.readText()");
        Assert.That(copied.GetString(), Is.EqualTo(await FieldAsync(Name, "subscriptionUrl")));
        await _page.TapAsync("Close");
    }

    private async Task FindByUuidAsync() => await OpenUserAsync(await FieldAsync(Name, "uuid"), Name);

    private async Task ExtendAndEditAsync()
    {
        const string LoseNextResponse = """
            (real => window.fetch = async (path, options) => {
                const response = await real(path, options);
                if (options.method !== 'POST') return response;
                window.fetch = real;
                throw new TypeError('Failed to fetch');
            })(fetch)
            """;
        await _page.TapAsync("Edit");
        await _page.TypeAsync("Expires", "2090-01-01");
        await _page.TapAsync("On hold");
        await _page.TypeAsync("Quota", "50");
        using HttpResponseMessage concurrent = await _api.PatchAsJsonAsync(PathOf(Name), new { maxDevices = 5 });
        await _page.AnswerAsync("Save");
        await _page.ShowsAsync("0 B of 50 GB");
        Assert.That(await FieldAsync(Name, "maxDevices"), Is.EqualTo("5"), "the concurrent change");

        await _page.TapAsync("Extend");
        await _page.TypeAsync("Time to add", "30 days");
        await _page.InspectAsync("extend");
        await _page.AnswerAsync("Extend", times: 2);
        await _page.TapAsync("Extend");
        await _page.TypeAsync("Data to add", "10");
        await _browser.EvaluateAsync(LoseNextResponse);
        await _page.TapAsync("Extend");
        await _page.ShowsAsync("The server did not answer");
        await _page.AnswerAsync("Extend");
        await _page.ShowsAsync("2090-01-31");
        Assert.That(await FieldAsync(Name, "expiresAt"), Does.StartWith("2090-02-01T00:00:00"));
        Assert.That(await FieldAsync(Name, "quotaBytes"), Is.EqualTo($"{60 * Gigabyte}"));
        await _page.TapAsync("Close");
    }

    private async Task DisableResetAndReplaceLinksAsync()
    {
        string customer = $"{_prefix}_0100";
        await OpenUserAsync(customer, customer);
        JsonElement before = await UserAsync(customer);
        foreach (string action in (string[])["Disable", "Reset usage", "New links", "Remove"])
        {
            await _page.TapAsync(action, times: 2);
            await _page.AnswerAsync("Cancel");
        }

        JsonElement asked = await _browser.EvaluateAsync(
            "Promise.all([commands.rotateLinks(), commands.removeUser()]).then(() => document.getElementById('question').innerText)"
        );
        Assert.That(asked.GetString(), Does.StartWith("Remove"), "a late preview replaces no dialog");
        await _page.AnswerAsync("Cancel");
        Assert.That((await UserAsync(customer)).GetRawText(), Is.EqualTo(before.GetRawText()));
        foreach (string name in (string[])[$"{customer}b", customer])
        {
            await _page.TapAsync("Rename");
            await _page.TypeAsync("New name", name);
            await _page.AnswerAsync("Rename");
            await _page.WaitAsync($"shownAccount.user.name === '{name}'");
            Assert.That(await FieldAsync(name, "uuid"), Is.EqualTo(before.GetProperty("uuid").GetString()));
        }

        await ConfirmAsync("Disable", "Disable");
        Assert.That(await FieldAsync(customer, "state"), Is.EqualTo("disabled"));
        await ConfirmAsync("Enable", "Enable");
        Assert.That(await FieldAsync(customer, "state"), Is.EqualTo("active"));
        await ConfirmAsync("Reset usage", "Reset usage");
        await _page.ShowsAsync("0 B of 50 GB");
        await ConfirmAsync("New links", "Replace links");
        string uuid = await FieldAsync(customer, "uuid");
        Assert.That(uuid, Is.Not.EqualTo(before.GetProperty("uuid").GetString()));
        await _page.ShowsAsync(uuid);
        await ConfirmAsync("Remove", "Remove");
        await _page.ShowsAsync("No user matches.");
    }

    private async Task DiagnoseAsync()
    {
        await OpenUserAsync("anna", "Anna");
        Assert.That(await _browser.TextAsync(), Does.Not.Contain("The user is removed."));
        await _page.WaitAsync(@"/Last seen\s+\d+ \w+ ago/.test(document.getElementById('page').innerText)");
        await _page.WaitAsync(@"/\d{4}-\d\d-\d\d\s+[1-9][\d.]* [KM]?B/.test(document.querySelector('.days')?.innerText)");
        await _browser.EvaluateAsync("document.querySelector('.days').scrollIntoView()");
        await _page.InspectAsync("usage", isDark: true);
        await _page.TapAsync("Close");
    }

    private async Task ChangeManyAsync()
    {
        await _page.TypeAsync("Search", "");
        await _page.ChooseAsync("Show", "Expired");
        await RemoveManyAsync("Change all 98", "98 users");
        await _page.ChooseAsync("Show", "All users");
        foreach (string name in (string[])[$"{_prefix}_0099", Name])
        {
            await _page.TypeAsync("Search", name);
            await _page.ListsAsync("1 user", name);
            await _page.TapAsync($"Select {name}");
        }

        await RemoveManyAsync("Change 2 selected", "2 users");
        await _page.TypeAsync("Search", "");
        DateTimeOffset before = await ExpiryAsync();
        await _page.TapAsync("Change all 4,900");
        await _page.TypeAsync("Time to add", "3d");
        await _page.TapAsync("Preview");
        await _page.ShowsAsync("Extend 4,899 users?");
        await _page.InspectAsync("bulk");
        Assert.That(await ExpiryAsync(), Is.EqualTo(before));
        await _page.AnswerAsync("Extend 4,899 users", times: 2);
        Assert.That(await ExpiryAsync(), Is.EqualTo(before.AddDays(3)));
        Assert.That(await FieldAsync("Anna", "expiresAt"), Is.Empty);

        async Task<DateTimeOffset> ExpiryAsync() => (await UserAsync("tg_2500")).GetProperty("expiresAt").GetDateTimeOffset();
    }

    private async Task AnnounceAndWithdrawAsync()
    {
        await _page.TapAsync("Announce");
        await _page.TypeAsync("Text that all users see in their apps", Note);
        await _page.AnswerAsync("Announce");
        await _page.WaitAsync("document.querySelector('#announcement-list p:dir(rtl)')");
        await _page.InspectAsync("announcement");
        await ConfirmAsync("Withdraw", "Withdraw");
        await _page.ShowsAsync("There are no announcements.");
    }

    private async Task DrainAndReadTheLogAsync()
    {
        const string HasLog = @"document.getElementById('log')?.innerText.split('\n').length > 3";
        await _page.TapAsync("n3");
        await ConfirmAsync("Drain n3", "Drain n3");
        await _page.ShowsAsync("Undrain n3");
        await _page.TapAsync("Show the last lines");
        await _page.WaitAsync(HasLog);
        await _page.WaitAsync("!document.getElementById('page-content').innerText.includes('about to be removed')");
        await _page.InspectAsync("server");
        await ConfirmAsync("Undrain n3", "Undrain n3");
        await _page.ShowsAsync("Drain n3");
        await _page.WaitAsync(HasLog);
    }

    private async Task RemoveManyAsync(string button, string count)
    {
        await _page.TapAsync(button);
        await _page.ChooseAsync("Action", "Remove");
        await ConfirmAsync("Preview", $"Remove {count}");
        await _page.ShowsAsync("No user matches.");
    }

    private async Task ConfirmAsync(string action, string answer)
    {
        await _page.TapAsync(action);
        await _page.AnswerAsync(answer);
    }

    private async Task OpenUserAsync(string search, string name)
    {
        await _page.TypeAsync("Search", search);
        await _page.ListsAsync("1 user", name);
        await _page.TapAsync(name);
        await _page.ShowsAsync("Usage by day");
    }

    private static string PathOf(string name) => $"users/{Uri.EscapeDataString(name)}";

    private Task<JsonElement> UserAsync(string name) => _api.GetFromJsonAsync<JsonElement>(PathOf(name));

    private async Task<string> FieldAsync(string name, string field) => (await UserAsync(name)).GetProperty(field).ToString();

    private async Task ImportAsync(string prefix, int first, int count, Func<int, int> daysLeft)
    {
        var users = Enumerable
            .Range(first, count)
            .Select(number => new
            {
                username = $"{prefix}_{number:0000}",
                status = "active",
                proxies = new { vless = new { id = Guid.NewGuid() } },
                expire = DateTimeOffset.UtcNow.AddDays(daysLeft(number)).ToUnixTimeSeconds(),
                data_limit = (1 + (number % 4)) * 50 * Gigabyte,
                used_traffic = number * 10_000_000L,
                note = number % 3 == 0 ? Note : "",
            });
        using HttpResponseMessage response = await _api.PostAsJsonAsync("user-imports", new { users });
        Assert.That(await response.Content.ReadAsStringAsync(), Does.Contain($"\"imported\":{count}"));
    }
}
