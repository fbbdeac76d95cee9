using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Dashboard;

/// <summary>An owner without SSH keeps access, and ends that of others.</summary>
[Parallelizable]
[Long]
internal sealed class LockoutTests : BrowserFleet
{
    private const string Warning = "you need SSH or a saved admin token";

    [Test]
    public async Task The_last_login_warns_and_the_token_from_the_setup_logs_in_again()
    {
        await LogInAsync("""{ "validDays": 3 }""");
        await Page.ShowsAsync("The last admin login ends at");
        await Page.GoAsync("settings");
        await Page.TapAsync("Revoke… test");
        await Page.AnswerAsync("Revoke");
        await Page.TapAsync("Revoke… login-");
        await Page.ShowsAsync(Warning);
        await Page.AnswerAsync("Cancel");
        await Page.TapAsync("Connect Telegram");
        await Page.WaitAsync("document.querySelector('dialog [name=admin]').checked");
        await Page.AnswerAsync("Cancel");

        await Page.GoAsync("overview");
        await Page.InspectAsync("lockout");
        await Page.TapAsync("Set up… Keep a way to log in again");
        await Page.TapAsync("Create");
        await Page.ShowsAsync("It is shown only once.");
        string token = await Page.ReadAsync("document.querySelector('dialog code').innerText");
        await Page.AnswerAsync("Close");
        await Page.WaitAsync("!document.getElementById('setup').innerText.includes('log in again')");

        await Page.TapAsync("Log out");
        await Page.WaitAsync($"question.innerText.includes('{Warning}')");
        await Page.AnswerAsync("Log out");
        await Page.TapAsync("Use an API token");
        await Page.TypeAsync("API token", token);
        await Page.AnswerAsync("Log in");
        await Page.GoAsync("settings");
        await Page.ShowsAsync("owner · this device");
    }

    [Test]
    public async Task Revoking_a_login_offers_to_revoke_what_it_created()
    {
        string lost = await Site.LogInAsync("""{ "name": "lost" }""");
        string child = (string)(await CallAsync("PUT", "tokens/child", """{ "scopes": ["admin"] }""", lost))["token"]!;
        await CallAsync("PUT", "tokens/grandchild", "{}", child);
        await LogInAsync();
        await Page.GoAsync("settings");

        await Page.TapAsync("Revoke… login-lost");
        await Page.TapAsync("Also revoke what it created: child, grandchild");
        Assert.That(await Page.ReadAsync("question.innerText"), Does.Not.Contain(Warning));
        await CallAsync("PUT", "tokens/late", "{}", lost);
        await Page.AnswerAsync("Revoke");

        Assert.That(string.Join(' ', Fleet.State.Access.Tokens.Keys), Does.Match("^login-[0-9a-f]{8} test$"));
    }
}
