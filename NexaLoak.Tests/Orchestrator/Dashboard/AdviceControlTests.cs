using System.Text.Json;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Dashboard;

/// <summary>The buttons and links that stand for advised commands.</summary>
[Parallelizable]
[Long]
internal sealed class AdviceControlTests : BrowserFleet
{
    [Test]
    public async Task Every_advised_operation_exists_and_its_control_opens_a_dialog_or_a_page()
    {
        Assert.That(AdviceTests.All.Select(advice => advice.Operation).Distinct(), Is.SubsetOf(Fleet.Operations.Select(one => one.Id)));
        await LogInAsync();

        foreach (Message advice in AdviceTests.All)
        {
            await FollowAsync(advice);
            await Page.WaitAsync($"document.querySelector('dialog[open] h2')?.innerText || location.hash /* {advice.Operation} */");
        }

        await CallAsync("POST", "users", """{ "name": "anna" }""");
        string? before = (string?)(await CallAsync("GET", "users/anna"))["uuid"];
        await FollowAsync(Advised.ChangeUsers());
        await Page.TapAsync("Change all");
        await Page.ChooseAsync("Action", "Replace links");
        await Page.TapAsync("Preview");
        await Page.AnswerAsync("Replace links: 1 user");
        Assert.That((string?)(await CallAsync("GET", "users/anna"))["uuid"], Is.Not.EqualTo(before));

        await FollowAsync(Advised.ConfirmBan());
        await Page.TapAsync("n1");
        await Page.ShowsAsync("Confirm the ban: n1");
    }

    [Test]
    public async Task A_translation_has_the_button_and_a_login_without_the_scope_cannot_use_it()
    {
        await LogInAsync("""{ "scopes": ["read"] }""");
        await Page.SwitchLanguageAsync("ru");

        string shown = await FollowAsync(Message.Of("force_rollout", $"Run {Advised.ForceRollout():force}."));

        Assert.That(shown, Does.StartWith("Если причина").And.EndWith("….").And.Not.Contain("nexaloak"));
        await Page.ShowsAsync("admin");
        await Page.WaitAsync("document.querySelector('dialog[open] [type=password]')");
    }

    [Test]
    public async Task A_command_in_a_plain_text_has_a_control_too()
    {
        string table = await File.ReadAllTextAsync(
            Path.Combine(Repository.Root, "NexaLoak.Orchestrator/Node/Dashboard/Web/advice/quoted.ts")
        );
        string[][] rows = [.. table.Split('\n').Select(line => line.Split('"')).Where(row => row is ["  ", _, ": ", _, ","])];
        Assert.That(rows.Select(row => row[3]).Distinct(), Is.Not.Empty.And.SubsetOf(Fleet.Operations.Select(one => one.Id)));
        await LogInAsync();

        foreach (string command in rows.Select(row => row[1].Replace("*", "n1", StringComparison.Ordinal)))
        {
            Assert.That(await FollowAsync($"Run 'nexaloak {command}'."), Does.Not.Contain("nexaloak"));
            await Page.WaitAsync($"document.querySelector('dialog[open] h2')?.innerText || location.hash /* {command} */");
        }

        // A button would drop the option.
        const string Kept = "'nexaloak servers remove n1 --delay 0' or 'nexaloak servers remove --seized'";
        Assert.That(await FollowAsync($"{Kept}, or 'nexaloak status'"), Does.StartWith(Kept));

        await FollowAsync(Advised.Drain("n9"));
        await Page.WaitAsync("document.querySelector('dialog[open] [role=alert] a')?.click() ?? location.hash == '#servers'");
        await Page.WaitAsync("!document.querySelector('dialog[open]')");
    }

    private static JsonObject ToJson(Message message) =>
        new()
        {
            ["text"] = message.Text,
            ["code"] = message.Code,
            ["operation"] = message.Operation,
            ["args"] = new JsonObject(message.Args?.Select(one => KeyValuePair.Create(one.Key, (JsonNode?)ToJson(one.Value))) ?? []),
        };

    /// <summary>Renders the message as the verdict does, clicks its control, and returns its text.</summary>
    private async Task<string> FollowAsync(Message message)
    {
        JsonElement shown = await Browser.EvaluateAsync(
            $$"""
            Promise.all(['advice/controls', 'api/live', 'ui/dom'].map(name => import(`./dashboard/${name}.js`)))
                .then(([{ withControls }, { fleet }, { make }]) => {
                    document.getElementById('question').close();
                    history.replaceState(null, '', '#');
                    const shown = make('p', {}, withControls(fleet, {{ToJson(message).ToJsonString()}}));
                    shown.querySelector('button, a:not(.server)').click();
                    return shown.textContent;
                })
            """
        );
        return shown.GetString()!;
    }
}
