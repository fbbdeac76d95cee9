using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Demo.Emulators.Chats;
using NexaLoak.Orchestrator.Demo.Emulators.Clouds;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.Access;
using NexaLoak.Tests.Orchestrator.Api;
using NexaLoak.Tests.Orchestrator.Provisioning;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Dashboard;

/// <summary>An operator sets up a new fleet in Chromium, with only a login link to the admin URL.</summary>
[Platform("Linux")]
[Parallelizable]
[Long]
public sealed class NewFleetTests
{
    private const string Markup = "<img src=x onerror=alert(1)>";
    private const string Config = """
        { "inbounds": [{ "port": "${port}", "protocol": "vmess", "settings": { "clients": [{ "id": "${user}" }] } }] }
        """;

    private EmbeddedFleet _fleet = null!;
    private DashboardDriver _page = null!;
    private string _files = "";

    [Test]
    public Task On_a_phone() => SetUpAsync(390);

    [Test]
    [Nightly]
    public Task On_a_desktop() => SetUpAsync(1440);

    private async Task SetUpAsync(int width)
    {
        Prerequisites.Require(File.Exists(DashboardDriver.AxePath), "axe-core", "Run: npm ci --prefix .ci/linters");
        using var files = new TempDirectory();
        await using Browser browser = await Browser.StartAsync();
        await using EmbeddedFleet fleet = await EmbeddedFleet.StartAsync(hasAdminSocket: true);
        await using var site = new RemoteDashboard(fleet);
        await site.StartAsync();
        (_fleet, _page, _files) = (fleet, new DashboardDriver(browser, width), files.Path);

        var link = new Uri(site.Url, $"#log-in/{JsonNode.Parse(await site.CreateCodeAsync())!["code"]}");
        await _page.OpenAsync(link);
        await browser.CallAsync("Browser.setDownloadBehavior", new JsonObject { ["behavior"] = "allow", ["downloadPath"] = files.Path });
        await _page.ShowsAsync("Left to set up");
        await _page.WaitAsync("document.querySelector('#setup').textContent.includes('No alert reaches anybody')");
        Assert.That((await _page.ReadAsync("document.body.textContent")).Split("No alert reaches anybody"), Has.Length.EqualTo(2));
        await _page.InspectAsync("new");
        await WriteTheConfigAsync();
        await ImportAsync();
        await RemoveAReplacedUserAsync();
        await AddACloudAccountAsync();
        await ConnectTelegramAsync();
        await BackUpAsync();
        await CreateAndRevokeATokenAsync();
        await _page.ShowsAsync("--allow-scripts");
        await site.SetAsync(DashboardMode.WithScripts);

        // The used link still opens the dashboard on this device.
        await _page.OpenAsync(link);
        await _page.GoAsync("settings");
        await UpgradeAsync();
        await AddAnOwnServerAsync();
        await new ContainmentSteps(fleet, _page).RunAsync(suspect: Markup);

        await _page.GoAsync("overview");
        await _page.WaitAsync("document.querySelectorAll('#setup li').length === 2");
        string login = await _page.ReadAsync("localStorage.nexaloak");
        await _page.TapAsync("Log out");
        await _page.ShowsAsync("Once the last admin login ends");
        await _page.AnswerAsync("Log out");
        await _page.ShowsAsync("Log in to see the fleet");
        await _page.InspectAsync("login");
        Assert.That((await _fleet.Connect(token: login).V2Async("GET", "caller")).Status, Is.EqualTo(401));
        Assert.That(browser.Requests.Where(url => url.StartsWith("http", StringComparison.Ordinal)), Has.All.StartsWith($"{site.Url}"));
    }

    private async Task WriteTheConfigAsync()
    {
        await _page.GoAsync("vpn");
        await _page.TapAsync("Edit as text");
        await _page.TypeAsync("Xray or V2Ray config", Config[..^1]);
        await _page.TapAsync("Preview");
        await _page.WaitAsync("document.querySelector('dialog [role=alert]').innerText");
        await _page.InspectAsync("config");
        await _page.TypeAsync("Xray or V2Ray config", Config);
        await _page.TapAsync("Preview");
        await _page.TapAsync("Back");
        Assert.That(await _page.ValueOfAsync("Xray or V2Ray config"), Is.EqualTo(Config));
        Assert.That(_fleet.State.LatestDocument.Version, Is.Zero, "a preview changes nothing");
        await _page.TapAsync("Preview");
        await _page.AnswerAsync("Roll out");
        await _page.ShowsAsync("Version 1, set by login-");
        await _page.InspectAsync("vpn");

        await _page.TapAsync("Edit as text");
        await _page.TypeAsync("Xray or V2Ray config", $"// edited\n{Config}");
        var concurrent = new JsonObject { ["content"] = Config.Replace("\"protocol\"", "\"tag\": \"other\", \"protocol\"") };
        Assert.That((await _fleet.Connect().V2Async("PUT", "vpn/template", concurrent.ToJsonString())).Status, Is.EqualTo(200));
        await _page.TapAsync("Preview");
        await _page.ShowsAsync("The config has changed since you opened it.");
        await _page.AnswerAsync("Cancel");
    }

    private async Task ImportAsync()
    {
        string table = Path.Combine(_files, "users.csv");
        await File.WriteAllTextAsync(table, $"name,note,expires,onHold,quota\n{Markup},{Markup}\nboris,,30d,yes,50GB\n");
        await _page.GoAsync("users");
        await _page.TapAsync("Import");
        await _page.AttachAsync("File", table);
        await _page.TapAsync("Preview");
        await _page.ShowsAsync("Nothing has been changed yet.");
        await _page.ShowsAsync("boris\nExpires: 30 days after first use. Quota: 50 GB.");
        await _page.InspectAsync("import");
        Assert.That(_fleet.State.Users.Users, Is.Empty);
        await _page.TapAsync("Import");
        await _page.ShowsAsync("The import has finished");
        await _page.AnswerAsync("Close");
        await _page.ListsAsync("2 users", Markup);
        await _page.TapAsync(Markup);
        await _page.WaitAsync("document.querySelector('.qr')");
        await _page.ShowsAsync("vmess://");
        await _page.WaitAsync($"document.getElementById('account').innerText.includes('{Markup}') && !document.images.length");
    }

    private async Task RemoveAReplacedUserAsync()
    {
        await _page.GoAsync("users");
        await _page.TapAsync("boris");
        await _page.TapAsync("Remove");
        await _fleet.Connect().V2Async("DELETE", "users/boris");
        await _fleet.Connect().V2Async("POST", "users", """{ "name": "boris" }""");
        await _page.TapAsync("Remove");
        await _page.ShowsAsync("boris is now another account");
        await _page.AnswerAsync("Cancel");
        Assert.That(_fleet.State.Users.Users.ContainsKey("boris"), Is.True);
    }

    private async Task AddACloudAccountAsync()
    {
        var datacenter = new Datacenter(new EmptyRoom(), TimeSpan.Zero, TimeProvider.System);
        await using CloudEmulator cloud = await CloudEmulator.StartAsync(datacenter, TimeProvider.System, default);
        await _page.GoAsync("servers");
        // Only the text can point an account at the emulator. The form keeps that.
        string account = $$"""{ "name": "hetzner", "hetzner": "wrong", "regions": ["fsn1"], "api": "{{cloud.ApiOf("hetzner")}}" }""";
        await EditAsTextAsync("clouds", $$"""{ "limits": { "servers": 1, "monthly": 10 }, "clouds": [{{account}}] }""");
        await _page.TapAsync("Add a cloud account");
        await _page.TypeAsync("API token", cloud.Token);
        await _page.TypeAsync("Regions", "hel1");
        await _page.TypeAsync("Most servers", "۲");
        await _page.TapAsync("Preview");
        await _page.ShowsAsync("The provider bills you");
        await _page.InspectAsync("cloud");
        await _page.AnswerAsync("Save");
        await _page.ShowsAsync("At most 2 servers");
        await _page.ShowsAsync("hel1");
        await _page.InspectAsync("servers");
        Assert.That(await _page.ReadAsync("document.body.outerHTML"), Does.Not.Contain(cloud.Token));
        await _page.TapAsync("Remove", card: "clouds");
        await _page.AnswerAsync("Remove");
    }

    private async Task AddAnOwnServerAsync()
    {
        await _page.GoAsync("servers");
        await _page.TapAsync("Add your own server");
        await _page.TypeAsync("Name", "n4");
        await _page.HoldNextResponseAsync();
        await _page.TapAsync("Create the command");
        await _page.WaitAsync("window.held");
        await _page.AnswerAsync("Cancel");

        // The result arrives while another dialog is open.
        await _page.TapAsync("Add a probe");
        await _page.ReadAsync("held.deliver()");
        await _page.TapAsync("Cancel");
        await _page.ShowsAsync("Paste this line");
        await _page.ShowsAsync(" join ");
        await _page.InspectAsync("join");
        await _page.AnswerAsync("Close");
    }

    private async Task ConnectTelegramAsync()
    {
        await using ChatEmulator chats = await ChatEmulator.StartAsync(default);
        JsonObject config = JsonNode.Parse(chats.Document)!.AsObject();
        config.Remove("discord");
        await _page.GoAsync("settings");
        await EditAsTextAsync("alerts", """{ "afterSeconds": 90 }""");
        await _page.TapAsync("Connect Telegram");
        await _page.TypeAsync("Bot token", "1:wrong");
        await _page.TypeAsync("Your user ID", "4243");
        await _page.InspectAsync("telegram");

        // Only the text can point the bot at the emulator. The form keeps that.
        var content = new JsonObject { ["content"] = config.ToJsonString() };
        Assert.That((await _fleet.Connect().V2Async("PUT", "alert-config", content.ToJsonString())).Status, Is.EqualTo(200));
        await _page.TapAsync("Save");
        await _page.ShowsAsync("the token is wrong");
        await _page.AnswerAsync("Cancel");
        await _page.TapAsync("Remove… 4243");
        await _page.AnswerAsync("Remove");
        await _page.TapAsync("Replace the bot token");
        await _page.TypeAsync("Bot token", ChatEmulator.Token);
        await _page.TapAsync("Save");
        await _page.ShowsAsync("The test message is sent.");
        await _page.AnswerAsync("Close");
        Assert.That(chats.Replies.Select(reply => reply.Text), Has.Some.Contains("This is a test"));
        Assert.That((await _fleet.Connect().V2Async("GET", "alert-config")).ToString(), Does.Contain("telegram").And.Not.Contain("4243"));
    }

    private async Task BackUpAsync()
    {
        await _page.TapAsync("Turn on", card: "backups");
        await _page.ShowsAsync("reveal all of the fleet's secrets");
        await _page.TapAsync("Create the key");
        await _page.ShowsAsync("Check that backup.key is in your downloads.");
        await _page.AnswerAsync("Close");
        await _page.TapAsync("Download a backup");
        await _page.AnswerAsync("Download");
        await Eventually.Holds(() => Downloads("*.backup").Length + Downloads("backup.key").Length == 2, "the files are downloaded");

        ProgramResult inspected = await ProgramRun.RunAsync(
            "snapshot",
            "inspect",
            Downloads("*.backup")[0],
            "--key",
            Downloads("*.key")[0]
        );
        inspected.Require();
        Assert.That(
            _fleet.State.Access.Audit.Where(entry => entry.IsSecurityEvent).Select(entry => entry.Action),
            Has.One.StartsWith("createBackupKey").And.One.StartsWith("downloadBackup")
        );

        string[] Downloads(string pattern) => Directory.GetFiles(_files, pattern);
    }

    private async Task CreateAndRevokeATokenAsync()
    {
        await _page.TapAsync("Create a token");
        await _page.TypeAsync("Name", "shop");
        await _page.TapAsync("Manage users");
        await _page.TapAsync("Create");
        await _page.ShowsAsync("It is shown only once.");
        await _page.InspectAsync("token");
        ApiClient shop = _fleet.Connect(token: await _page.ReadAsync("document.querySelector('dialog code').innerText"));
        await _page.AnswerAsync("Close");
        Assert.That((await shop.V2Async("GET", "caller")).Json["scopes"]!.ToJsonString(), Is.EqualTo("""["read","users"]"""));
        await _page.InspectAsync("settings");
        Assert.That(await _page.ReadAsync("document.getElementById('audit').innerText"), Does.Not.Match("[a-z][A-Z]"), "no operation IDs");

        await _page.TapAsync("Log in another device");
        await _page.TapAsync("Manage users");
        await _page.TapAsync("Create");
        await _page.ShowsAsync("See the status, Manage users");
        await _page.AnswerAsync("Close");

        await _page.TapAsync("Revoke… shop");
        await _page.AnswerAsync("Revoke");
        Assert.That((await shop.V2Async("GET", "caller")).Status, Is.EqualTo(401));
    }

    // No server has this architecture, so none installs the file.
    private async Task UpgradeAsync()
    {
        string package = Path.Combine(_files, "nexaloak_9.0.0_none.deb");
        await File.WriteAllTextAsync(package, "package");
        await _page.TapAsync("Upload a package");
        await _page.AttachAsync("Debian package", package);
        await _page.InspectAsync("upgrade");
        await _page.AnswerAsync("Install");
        await _page.ShowsAsync("9.0.0");
        await _page.TapAsync("Finish");
        await _page.AnswerAsync("Finish");
        await _page.ShowsAsync("No upgrade is under way.");
    }

    private async Task EditAsTextAsync(string card, string text)
    {
        await _page.TapAsync("Edit as text", card: card);
        await _page.TypeAsync("Config as JSON", text);
        await _page.TapAsync("Preview");
        await _page.AnswerAsync("Save");
    }
}
