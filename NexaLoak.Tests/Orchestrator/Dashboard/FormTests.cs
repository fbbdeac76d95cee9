using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using NexaLoak.Orchestrator.Demo.Emulators.Chats;
using NexaLoak.Orchestrator.Demo.Emulators.Clouds;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Tests.Orchestrator.Provisioning;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Dashboard;

/// <summary>The forms that edit stored settings. <see cref="ContainmentSteps"/> has the one that needs more servers.</summary>
[Parallelizable]
[Long]
internal sealed class FormTests : BrowserFleet
{
    private const string Editors = """
        [...document.querySelectorAll('.page button')]
            .filter(button => /^(Edit|Rename|Change the|Replace the|Cloudflare token)/.test(button.innerText))
        """;

    [Test]
    public async Task A_form_changes_only_what_was_edited()
    {
        var datacenter = new Datacenter(new EmptyRoom(), TimeSpan.Zero, TimeProvider.System);
        await using CloudEmulator cloud = await CloudEmulator.StartAsync(datacenter, TimeProvider.System, default);
        await using ChatEmulator chats = await ChatEmulator.StartAsync(default);
        await using WebApplication store = StubServer.Build();
        store.Run(_ => Task.CompletedTask);
        await store.StartAsync();

        JsonNode bot = JsonNode.Parse(chats.Document)!["telegram"]!;
        (bot["people"], bot["tell"]) = (JsonNode.Parse("""[{ "id": 7, "may": "read" }]"""), new JsonArray(8));
        await PutConfigAsync("alert-config", $$"""{ "telegram": {{bot}} }""");
        string account = $$"""{ "name": "one", "hetzner": "{{cloud.Token}}", "regions": ["fsn1"], "api": "{{cloud.ApiOf("hetzner")}}" }""";
        await PutConfigAsync("clouds/config", $$"""{ "limits": { "servers": 1, "monthly": 10 }, "clouds": [{{account}}] }""");
        await CallAsync("POST", "backup/key");
        await PutConfigAsync("backup/schedule", $$"""{ "upload": "{{store.Urls.Single()}}/kept" }""");
        await CallAsync("PATCH", "branding", """{ "title": "Acme", "app": "INCY" }""");
        await CallAsync("POST", "users", """{ "name": "anna", "quotaBytes": 1234567891, "expiresText": "30d" }""");
        await CallAsync("POST", "plans", """{ "name": "Month", "days": 30.12345, "quotaBytes": 1234567891, "onHold": true }""");
        await LogInAsync();

        await SaveEveryFormUnchangedAsync();
        await EditSettingsAsync();
        await EditServerAsync();

        await Page.GoAsync("servers");
        await Page.TapAsync("Edit…", card: "clouds");
        await Page.TypeAsync("Most servers", "2");
        await Page.TapAsync("Preview");
        await Page.AnswerAsync("Save");
        Assert.That(
            (string?)JsonNode.Parse(Secret(SecretNames.Clouds)!)!["document"],
            Does.Contain(cloud.Token).And.Contain("fsn1").And.Contain("\"servers\":2,\"monthly\":10")
        );
    }

    // Controllers change the state at any time, but every change that a request makes is audited.
    private async Task SaveEveryFormUnchangedAsync()
    {
        ulong audited = Fleet.State.Access.Audited;
        (string, int)[] pages = [("server/n1", 1), ("user/anna", 2), ("plans", 1), ("servers", 3), ("vpn", 1), ("settings", 7)];
        foreach ((string page, int forms) in pages)
        {
            await Page.ReadAsync($"location.hash = '{page}'");
            await Page.WaitAsync($"{Editors}.length === {forms} && !document.querySelector('[aria-busy]')");
            for (int form = 0; form < forms; form++)
            {
                await Page.ReadAsync($"{Editors}[{form}].click()");
                await Page.WaitAsync("document.querySelector('dialog [name]')");
                await Page.AnswerAsync(await Page.ReadAsync("document.querySelector('dialog button:not([type])').innerText"));
                await Page.ShowsAsync("Nothing was changed.");
                Assert.That(Fleet.State.Access.Audited, Is.EqualTo(audited), $"form {form} of {page}");
            }
        }
    }

    private async Task EditSettingsAsync()
    {
        await Page.TapAsync("Change the schedule");
        await Page.TypeAsync("Backups to keep", "30");
        await CallAsync("PATCH", "backup/schedule", """{ "everyHours": 6 }""");
        await Page.AnswerAsync("Save");
        Assert.That(Secret(SecretNames.Backup), Does.Contain("\"everyHours\":6,\"keep\":30").And.Contain("/kept"));
        await Page.TapAsync("Change the schedule");
        await Page.TapAsync("Stop uploading");
        await Page.AnswerAsync("Save");
        Assert.That(Secret(SecretNames.Backup), Does.Not.Contain("/kept"));

        await Page.TapAsync("Edit…", card: "branding");
        await Page.ChooseAsync("Recommended app", "V2Box");
        await CallAsync("PATCH", "branding", """{ "title": "Concurrent" }""");
        await Page.AnswerAsync("Save");
        Assert.That((Fleet.State.Branding.Title, Fleet.State.Branding.App), Is.EqualTo(("Concurrent", "V2Box")));

        await Page.TapAsync("Edit…", card: "hardware-ids");
        await Page.ChooseAsync("Hardware IDs", "Ignore hardware IDs");
        await Page.AnswerAsync("Save");
        Assert.That($"{Fleet.State.HardwareIdMode}", Is.EqualTo("Off"));

        await Page.TapAsync("Daily summary");
        await Page.TypeAsync("Time in UTC", "۹:۳۰");
        await Page.AnswerAsync("Save");
        await Page.ShowsAsync("09:30 UTC");

        await Page.TapAsync("Edit… 7");
        await Page.TapAsync("Manage users");
        await Page.AnswerAsync("Save");
        Assert.That(Secret(SecretNames.Alerts), Does.Contain("read,users").And.Contain("\"tell\":[8]"));
    }

    private async Task EditServerAsync()
    {
        const string Title = "<b>Франкфурт</b>, 1";
        await Page.ReadAsync("location.hash = 'server/n1'");
        await Page.ShowsAsync("Show the last lines");
        await Page.TapAsync("Edit…");
        await Page.TypeAsync("Title", Title);
        await CallAsync("PATCH", "servers/n1", """{ "country": "de" }""");
        await Page.AnswerAsync("Save");
        await Page.ShowsAsync(Title);
        await Page.ShowsAsync("Germany");

        await Page.TapAsync("Edit…");
        await Page.TypeAsync("Country", " ");
        await Page.AnswerAsync("Save");
        Assert.That((Fleet.State.Nodes["n1"].Title, Fleet.State.Nodes["n1"].Profile.Country), Is.EqualTo((Title, "")));
    }

    private string? Secret(string name) => Fleet.ServicesOf(0).GetRequiredService<IFleetSecrets>().Read(name);
}
