using System.Diagnostics;
using System.Net.Http.Headers;
using System.Text.Json;
using System.Text.Json.Nodes;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Dashboard;

/// <summary>An operator's daily work in Chromium, on a real fleet with 5,000 users. One of them, the demo's Anna, is connected.</summary>
[Platform(Include = "Linux", Reason = "The demo needs the whole of 127.0.0.0/8.")]
[NonParallelizable]
[RealFleet]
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
        _api.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue(
            "Bearer",
            await _page.ReadAsync("sessionStorage.nexaloak")
        );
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
    public Task An_operator_does_the_ten_daily_tasks_on_a_phone() => DoTheDailyTasksAsync(390);

    [Test]
    [Nightly]
    public Task An_operator_does_the_ten_daily_tasks_on_a_desktop() => DoTheDailyTasksAsync(1440);

    [Test]
    public async Task An_operator_adds_finds_extends_and_disables_a_user_in_Persian()
    {
        const string Customer = "مینا";
        _page = new DashboardDriver(_browser, 390);
        await _page.OpenAsync(_proxy.Address);
        await _page.SwitchLanguageAsync("fa");
        try
        {
            await _page.ShowsAsync("3 از 3");
            await _page.WaitAsync("document.getElementById('verdict').dataset.level === 'well' && !/[A-Za-z]{4}/.test(verdict.innerText)");
            await _page.WaitAsync("document.body.matches(':dir(rtl)')");
            await _page.InspectAsync("fa-overview");
            await _page.GoAsync("users");
            await _page.TapAsync("افزودن کاربر");
            await _page.TypeAsync("نام", "Anna");
            await _page.TypeAsync("انقضا", "فردا");
            await _page.TapAsync("افزودن");
            await _page.ShowsAsync("مدت یا تاریخ معتبری نیست");
            await _page.TypeAsync("انقضا", "۲۰۹۰-۰۱-۰۱");
            await _page.TapAsync("افزودن");
            await _page.WaitAsync(@"/^[^A-Za-z]*Anna[^A-Za-z]*$/.test(document.querySelector('dialog [role=alert]').innerText)");
            await _page.InspectAsync("fa-add");
            await _page.TypeAsync("نام", Customer);
            await _page.AnswerAsync("افزودن");
            await _page.WaitAsync("document.querySelector('.qr')");
            await _page.GoAsync("users");
            await _page.TypeAsync("جستجو", Customer);
            await _page.ListsAsync("1 کاربر", Customer);
            await _page.TapAsync(Customer);
            await _page.TapAsync("تمدید");
            await _page.AnswerAsync("تمدید برای 30 روز");
            await ConfirmAsync("غیرفعال کردن", "غیرفعال کردن");
            await _page.WaitAsync("document.querySelector('h1').innerText.includes('غیرفعال')");
            await _page.ShowsAsync("2090-01-31 (12 بهمن 1468)");
            await _page.InspectAsync("fa-user");
            Assert.That(await FieldAsync(Customer, "expiresAt"), Does.StartWith("2090-02-01T00:00:00"));
            Assert.That(await FieldAsync(Customer, "state"), Is.EqualTo("disabled"));
        }
        finally
        {
            await _page.SwitchLanguageAsync("en");
            using HttpResponseMessage removal = await _api.DeleteAsync(new Uri(PathOf(Customer), UriKind.Relative));
        }
    }

    [Test]
    [Nightly]
    public async Task Every_page_fits_a_phone([Values("ru", "fa", "zh")] string language)
    {
        _page = new DashboardDriver(_browser, 360);
        await _page.OpenAsync(_proxy.Address);
        await _page.SwitchLanguageAsync(language);
        try
        {
            foreach (string page in (string[])["overview", "users", "servers", "vpn", "settings"])
            {
                await _page.GoAsync(page);
                await _page.InspectAsync($"{language}-{page}");
            }
        }
        finally
        {
            await _page.SwitchLanguageAsync("en");
        }
    }

    [Test]
    [Nightly]
    public async Task A_preset_is_previewed_rolled_out_and_rolled_back()
    {
        await _page.OpenAsync(new Uri(_proxy.Address, "#vpn"));
        string before = await TemplateAsync();
        await _page.TapAsync("Choose a preset");
        await _page.ChooseAsync("Preset", "VLESS over TLS");
        await _page.TapAsync("Preview");
        await _page.ShowsAsync("No user loses access.");
        await _page.InspectAsync("preset");
        Assert.That(await TemplateAsync(), Is.EqualTo(before));
        await _page.AnswerAsync("Roll out");
        await RolledOutAsync();
        Assert.That(await TemplateAsync(), Is.Not.EqualTo(before));

        await ConfirmAsync("Roll back", "Roll back");
        await RolledOutAsync();
        Assert.That(await TemplateAsync(), Is.EqualTo(before));

        async Task<string> TemplateAsync() =>
            (await _api.GetFromJsonAsync<JsonElement>("vpn/template")).GetProperty("content").GetString()!;

        async Task RolledOutAsync()
        {
            await _page.ShowsAsync("Discard the change");
            await _page.InspectAsync("rollout");
            foreach (int updated in (int[])[2, 3])
            {
                const string Versions = @"[...document.querySelectorAll('#rollout dd')].map(one => Number(/\d+/.exec(one.innerText)))";
                await _page.WaitAsync($"(all => all.filter(one => one === Math.max(...all)).length >= {updated})({Versions})");
            }

            await _page.ShowsAsync("No change is pending.");
        }
    }

    [Test]
    [Nightly]
    public async Task The_list_works_with_100_000_users()
    {
        for (int first = 100_000; first < 195_100; first += 9_510)
        {
            await ImportAsync("zz", first, 9_510, _ => 30);
        }

        await _page.OpenAsync(new Uri(_proxy.Address, "#users"));
        await _page.ListsAsync("1–25 of 100,000 users", "Anna");

        (long before, long started) = (_proxy.Bytes, Stopwatch.GetTimestamp());
        await _page.TapAsync("Last");
        await _page.ListsAsync("99,976–100,000 of 100,000 users", "zz_195075");
        await _page.ChooseAsync("Sort by", "Most used");
        await _page.ListsAsync("1–25 of 100,000 users", "zz_195099");
        await _page.TypeAsync("Search", "zz_150000");
        await _page.ListsAsync("1 user", "zz_150000");

        await TestContext.Progress.WriteLineAsync($"{Stopwatch.GetElapsedTime(started).TotalSeconds:0.0} s to page, sort and search");
        Assert.That(_proxy.Bytes - before, Is.LessThan(1_000_000), "the browser gets only the pages that it shows");

        await _page.TypeAsync("Search", "zz_");
        await RemoveManyAsync("Change all 95,100", "95,100 users");
    }

    // All pages poll within one budget.
    [Test]
    public async Task An_idle_page_with_an_open_user_transfers_less_than_5_MB_an_hour()
    {
        const string Polls = "performance.getEntriesByType('resource').filter(entry => entry.name.endsWith('/usage')).length";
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

    private async Task DoTheDailyTasksAsync(int width)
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
        await ManageAddressesAsync();
        await AddAndRevokeAProbeAsync();
    }

    private async Task SeeTheFleetAsync()
    {
        await _page.ShowsAsync("All well: 3 of 3 servers serve");
        await _page.InspectAsync("overview");
        await _page.GoAsync("vpn");

        // Servers on loopback run no end-to-end checks.
        await _page.WaitAsync(@"/VLESS.* port \d+\s+Apps: Happ.*\s+Not tested yet/.test(inbounds.innerText)");
        await _page.InspectAsync("inbounds");
        await _page.GoAsync("users");
        await _page.ListsAsync("1–25 of 5,000 users", "Anna");

        // The sixth row ends above whatever covers the bottom of the screen.
        await _page.WaitAsync(
            "(row => row.contains(document.elementFromPoint(innerWidth / 2, row.getBoundingClientRect().bottom + scrollY - 2)))"
                + "(document.querySelectorAll('.users tbody tr')[5])"
        );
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

        await _page.WaitAsync("document.querySelectorAll('.page bdi:dir(rtl)').length === 2");
        await _page.WaitAsync("document.querySelector('.links li:has(.qr)')?.innerText.startsWith('Subscription')");
        await _page.InspectAsync("user");
        var permissions = new JsonObject { ["permissions"] = new JsonArray("clipboardReadWrite", "clipboardSanitizedWrite") };
        await _browser.CallAsync("Browser.grantPermissions", permissions);
        await _page.TapAsync("Copy subscription");
        await _page.ShowsAsync("Copied.");
        JsonElement copied = await _browser.EvaluateAsync("navigator.clipboard.readText()");
        Assert.That(copied.GetString(), Is.EqualTo(await FieldAsync(Name, "subscriptionUrl")));
        await _page.GoAsync("users");
    }

    private async Task FindByUuidAsync() => await OpenUserAsync(await FieldAsync(Name, "uuid"), Name);

    private async Task ExtendAndEditAsync()
    {
        await _page.TapAsync("Edit");
        await _page.TypeAsync("Expires", "01.01.2090");
        await _page.TapAsync("On hold");
        await _page.TypeAsync("Quota", "50");
        using HttpResponseMessage concurrent = await _api.PatchAsJsonAsync(PathOf(Name), new { maxDevices = 5 });
        await _page.AnswerAsync("Save");
        await _page.ShowsAsync("0 B of 50 GB");
        Assert.That(await FieldAsync(Name, "maxDevices"), Is.EqualTo("5"), "the concurrent change");

        await _page.TapAsync("Add days or data");
        await _page.TypeAsync("Time to add", "30 days");
        await _page.InspectAsync("extend");
        await _page.TapAsync("Preview");
        await _page.AnswerAsync("Add", times: 2);
        await _page.TapAsync("Add days or data");
        await _page.TypeAsync("Data to add", "10");
        await _page.TapAsync("Preview");
        await _page.ShowsAsync("0 B of 60 GB");
        await _page.HoldNextResponseAsync();
        await _page.TapAsync("Add");
        await _page.WaitAsync("window.held");
        await _browser.EvaluateAsync("held.lose()");
        await _page.ShowsAsync("The server did not answer");
        await RetypeAsync("20");
        await _page.TapAsync("Add");
        await _page.ShowsAsync("An earlier attempt in this dialog was applied.");
        await RetypeAsync("10");
        await _page.AnswerAsync("Add");
        await _page.ShowsAsync("2090-01-31");
        Assert.That(await FieldAsync(Name, "expiresAt"), Does.StartWith("2090-02-01T00:00:00"));
        Assert.That(await FieldAsync(Name, "quotaBytes"), Is.EqualTo($"{50 * Gigabyte}"));
        Assert.That(await FieldAsync(Name, "topUpBytes"), Is.EqualTo($"{10 * Gigabyte}"));

        await _page.TapAsync("Renew");
        await _page.TapAsync("Other terms");
        await _page.TapAsync("30 days");
        await _page.TapAsync("Preview");
        await _page.ShowsAsync("0 B of 110 GB");
        await _page.InspectAsync("renew");
        await _page.AnswerAsync("Renew", times: 2);
        Assert.That(await FieldAsync(Name, "expiresAt"), Does.StartWith("2090-03-03T00:00:00"));
        Assert.That(await FieldAsync(Name, "topUpBytes"), Is.EqualTo($"{60 * Gigabyte}"));
        await _page.GoAsync("users");

        async Task RetypeAsync(string data)
        {
            await _page.TapAsync("Back");
            await _page.TypeAsync("Data to add", data);
            await _page.TapAsync("Preview");
        }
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

        Assert.That((await UserAsync(customer)).GetRawText(), Is.EqualTo(before.GetRawText()));
        foreach (string name in (string[])[$"{customer}b", customer])
        {
            await _page.TapAsync("Rename");
            await _page.TypeAsync("New name", name);
            await _page.AnswerAsync("Rename");
            await _page.WaitAsync($"document.querySelector('h1:has(.badge) bdi')?.innerText === '{name}'");
            Assert.That(await FieldAsync(name, "uuid"), Is.EqualTo(before.GetProperty("uuid").GetString()));
        }

        await ConfirmAsync("Disable", "Disable");
        await _page.WaitAsync("document.getElementById('diagnosis').innerText.includes('The user is disabled.')");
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
        await _page.WaitAsync(@"/Last seen\s+\d+ \w+ ago/.test(document.getElementById('diagnosis').innerText)");
        await _page.WaitAsync(@"/\d{4}-\d\d-\d\d\s+[1-9][\d.]* [KM]?B/.test(document.querySelector('#usage .days')?.innerText)");
        await _browser.EvaluateAsync("document.querySelector('#usage .days').scrollIntoView()");
        await _page.InspectAsync("usage", isDark: true);
        await _page.GoAsync("users");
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
        await _page.ShowsAsync("Add days or data: 4,899 users");
        await _page.ShowsAsync("will then be as follows");
        await _page.InspectAsync("bulk");
        Assert.That(await ExpiryAsync(), Is.EqualTo(before));
        await _page.AnswerAsync("Add days or data: 4,899 users", times: 2);
        Assert.That(await ExpiryAsync(), Is.EqualTo(before.AddDays(3)));
        Assert.That(await FieldAsync("Anna", "expiresAt"), Is.Empty);

        async Task<DateTimeOffset> ExpiryAsync() => (await UserAsync("tg_2500")).GetProperty("expiresAt").GetDateTimeOffset();
    }

    private async Task AnnounceAndWithdrawAsync()
    {
        await _page.GoAsync("overview");
        await _page.TapAsync("Announce");
        await _page.TypeAsync("Text that all users see in their apps", Note);
        await _page.AnswerAsync("Announce");
        await _page.WaitAsync("document.querySelector('#announcements p:dir(rtl)')");
        await _page.InspectAsync("announcement");
        await ConfirmAsync("Withdraw", "Withdraw");
        await _page.ShowsAsync("There are no announcements.");
    }

    private async Task DrainAndReadTheLogAsync()
    {
        const string HasLog = @"document.getElementById('log')?.innerText.split('\n').length > 3";
        await _page.TapAsync("n3");
        await _page.HoldNextResponseAsync();
        await _page.TapAsync("Restart");
        await _page.WaitAsync("window.held");
        await _page.AnswerAsync("Cancel");
        await _page.TapAsync("Drain");
        await _page.ShowsAsync("DNS will list 2 other servers.");
        await _browser.EvaluateAsync("held.deliver(), new Promise(resolve => setTimeout(resolve))");
        Assert.That(await _page.ReadAsync("question.innerText"), Does.StartWith("Drain: n3"), "a late preview replaces no dialog");
        await _page.AnswerAsync("Drain");
        await _page.ShowsAsync("Undrain");
        await _page.TapAsync("Show the last lines");
        await _page.WaitAsync(HasLog);
        await _page.WaitAsync("!document.getElementById('server').innerText.includes('about to be removed')");
        await _page.InspectAsync("server");
        await ConfirmAsync("Undrain", "Undrain");
        await _page.ShowsAsync("Drain");
        await _page.WaitAsync(HasLog);
    }

    private async Task ManageAddressesAsync()
    {
        await _page.TapAsync("Add a spare address");
        await _page.TypeAsync("Address", "spare");
        await _page.TapAsync("Save");
        await _page.ShowsAsync("is not a public IPv4 address");
        await _page.TypeAsync("Address", "127.0.0.77");
        await _page.AnswerAsync("Save");
        await _page.ShowsAsync("Ready for use");
        await _page.InspectAsync("spare-addresses");
        await _page.TapAsync("Remove", card: "spare-addresses");
        await _page.AnswerAsync("Remove");
        await _page.WaitAsync("!document.getElementById('spare-addresses').innerText.includes('127.0.0.77')");

        await _page.GoAsync("servers");
        await _page.TapAsync("Set addresses");
        await _page.TapAsync("Save");
        await _page.ShowsAsync("Enter a new address.");
        await _page.TypeAsync("n3", await _page.ValueOfAsync("n2"));
        await _page.TapAsync("Save");
        await _page.ShowsAsync("is the address of n2");
        await _page.AnswerAsync("Cancel");
    }

    private async Task AddAndRevokeAProbeAsync()
    {
        await _page.GoAsync("servers");
        await _page.TapAsync("Add a probe");
        await _page.TypeAsync("Name", "tehran");
        await _page.TypeAsync("Country", "ir");
        await _page.TapAsync("Create the command");
        await _page.ShowsAsync("nexaloak bans probes run ");
        await _page.AnswerAsync("Close");
        await _page.ShowsAsync("tehran · Iran");
        await ConfirmAsync("Revoke… tehran", "Revoke");
        Assert.That((await _api.GetFromJsonAsync<JsonElement>("probes")).GetProperty("total").GetInt32(), Is.Zero);
    }

    private async Task RemoveManyAsync(string button, string count)
    {
        await _page.TapAsync(button);
        await _page.ChooseAsync("Action", "Remove");
        await ConfirmAsync("Preview", $"Remove: {count}");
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

        // The demo's gateway does not wait for a large import.
        using HttpResponseMessage response = await _api.PostAsJsonAsync(new Uri(_demo.ApiOf("n1"), "/api/v2/user-imports"), new { users });
        Assert.That(await response.Content.ReadAsStringAsync(), Does.Contain($"\"imported\":{count}"));
    }
}
