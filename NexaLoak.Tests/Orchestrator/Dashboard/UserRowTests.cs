using System.Text.Json.Nodes;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Dashboard;

/// <summary>The buttons in the list of users.</summary>
[Parallelizable]
[Long]
internal sealed class UserRowTests : BrowserFleet
{
    [Test]
    public async Task A_row_copies_the_link_shows_its_QR_code_and_switches_the_user()
    {
        await CallAsync("POST", "users", """{ "name": "anna" }""");
        string link = (string)(await CallAsync("GET", "users/anna"))["links"]![0]!;
        await LogInAsync();
        await Page.GoAsync("users");
        var permissions = new JsonObject { ["permissions"] = new JsonArray("clipboardReadWrite", "clipboardSanitizedWrite") };
        await Browser.CallAsync("Browser.grantPermissions", permissions);

        await Page.TapAsync("Copy: anna");
        await Page.ShowsAsync("Copied.");
        Assert.That((await Browser.EvaluateAsync("navigator.clipboard.readText()")).GetString(), Is.EqualTo(link));

        await Page.TapAsync("QR code: anna");
        await Page.ShowsAsync(link);
        await Page.WaitAsync("document.querySelector('dialog .qr')");
        await Page.AnswerAsync("Close");

        foreach ((string action, string state) in new[] { ("Disable", "disabled"), ("Enable", "active") })
        {
            await Page.TapAsync($"{action}: anna");
            await Page.AnswerAsync(action);
            Assert.That((string?)(await CallAsync("GET", "users/anna"))["state"], Is.EqualTo(state));
        }
    }

    [Test]
    public async Task The_list_counts_who_needs_attention_below_a_warning_of_one_line()
    {
        const string WithoutLinks = """
            { "inbounds": [{ "port": 8443, "protocol": "vmess", "settings": { "clients": [{ "id": "${user:premium}" }] } }] }
            """;
        await PutConfigAsync("vpn/template", WithoutLinks);
        await CallAsync("POST", "users", """{ "name": "anna", "expiresText": "30d" }""");
        await CallAsync("POST", "users", """{ "name": "ben", "expiresText": "2d" }""");
        await CallAsync("POST", "users", """{ "name": "carla", "expiresText": "2d", "enabled": false }""");
        await CallAsync("POST", "users", """{ "name": "dora", "expiresAt": "2020-01-01T00:00:00Z" }""");
        await LogInAsync();
        await Page.GoAsync("users");

        await Page.TapAsync("Expiring in 3 days 1");
        await Page.ListsAsync("1 user", "ben");
        await Page.TapAsync("Expired 1");
        await Page.ListsAsync("1 user", "dora");
        await Page.TapAsync("Expired 1");
        await Page.ListsAsync("4 users", "anna");

        await Page.WaitAsync("document.querySelector('#verdict dl') && document.getElementById('verdict').offsetHeight < 48");
        await Page.InspectAsync("attention");
        await Page.TapAsync("Overview", card: "verdict");
        await Page.WaitAsync("document.querySelector('#verdict dl').checkVisibility()");
    }
}
