using System.Text.Json.Nodes;
using NexaLoak.Tests.Orchestrator.Api;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Users;

/// <summary>Daily tasks through the API and the command line, on three voters.</summary>
[Platform("Linux")]
[Parallelizable]
[Slow]
public sealed class UserAdministrationTests
{
    private EmbeddedFleet _fleet = null!;

    [OneTimeSetUp]
    public async Task StartAsync() => _fleet = await EmbeddedFleet.StartAsync(voters: 3);

    [OneTimeTearDown]
    public async Task StopAsync() => await _fleet.DisposeAsync();

    [TestCase("quotaBytes", "5")]
    [TestCase("maxDevices", "5")]
    [TestCase("expiresAt", "\"2099-01-01T00:00:00Z\"")]
    [TestCase("note", "\"paid\"")]
    public async Task A_bulk_edit_can_clear_a_setting(string setting, string value)
    {
        string name = $"cleared-{setting.ToLowerInvariant()}";
        await SendAsync("POST", "users", $$"""{ "name": "{{name}}", "{{setting}}": {{value}} }""");

        await SendAsync("POST", "user-changes", $$"""{ "action": "edit", "names": ["{{name}}"], "{{setting}}": null }""");

        Assert.That((await SendAsync("GET", $"users/{name}"))[setting]?.ToString(), Is.Null.Or.Empty);
    }

    [Test]
    public async Task A_past_expiry_for_all_active_users_warns_unless_it_is_forced()
    {
        await using EmbeddedFleet fleet = await EmbeddedFleet.StartAsync(voters: 1);
        foreach (string name in (string[])["a", "b", "c", "d"])
        {
            await fleet.Connect().V2Async("POST", "users", $$"""{ "name": "{{name}}" }""");
        }

        Assert.That(await WarningOfAsync(""" "names": ["a", "b"] """), Is.Null);
        Assert.That(await WarningOfAsync(""" "names": ["c", "d"] """), Does.Contain("locks out all 2 active users"));
        Assert.That(await WarningOfAsync(""" "names": ["c", "d"] """, "never"), Is.Null);
        Assert.That(await WarningOfAsync(""" "names": ["c", "d"], "force": true """), Is.Null);

        async Task<string?> WarningOfAsync(string fields, string expiry = "2020-12-31")
        {
            string edit = $$"""{ "action": "edit", "expiresText": "{{expiry}}", {{fields}} }""";
            ApiReply reply = await fleet.Connect().V2Async("POST", "user-changes", edit);
            Assert.That((int?)reply.Json["changed"], Is.EqualTo(2), reply.Body);
            Assert.That(reply.Warning is null || (bool)reply.Json["impact"]!["locksOutEveryone"]!, reply.Body);
            return reply.Warning;
        }
    }

    [Test]
    public async Task Concurrent_extensions_add_up_and_retries_count_once()
    {
        await SendAsync("POST", "users", """{ "name": "anna", "expiresAt": "2099-01-01T00:00:00Z" }""");

        await Task.WhenAll(
            from order in Enumerable.Range(0, 5)
            from voter in Enumerable.Range(0, 3)
            select _fleet.Connect(voter).V2Async("POST", "users/Anna/extend", """{ "days": 2, "bytes": 9 }""", $"order-{order}")
        );

        JsonNode anna = await SendAsync("GET", "users/anna");
        Assert.That((string?)anna["expiresAt"], Is.EqualTo("2099-01-11T00:00:00Z"));
        Assert.That(anna["quotaBytes"], Is.Null);
    }

    [Test]
    public async Task A_bulk_change_affects_only_previewed_users_who_still_match()
    {
        const string Request = """ "action": "delete", "state": "expired", "search": "trial" """;
        await Task.WhenAll(AddAsync("gone"), AddAsync("lost"), AddAsync("paid"), AddAsync("again"));
        Assert.That((await _fleet.Connect().V2Async("POST", "user-changes", $"{{{Request}}}")).Body, Does.Contain("needs a preview"));
        JsonNode preview = await SendAsync("POST", "user-changes?dryRun=true", $"{{{Request}}}");
        await SendAsync("POST", "users/paid/extend", """{ "by": "30d" }""");
        await SendAsync("DELETE", "users/again");
        await Task.WhenAll(AddAsync("again"), AddAsync("late"));

        JsonNode result = await SendAsync("POST", "user-changes", $$"""{ {{Request}}, "selection": "{{preview["selection"]}}" }""");

        Assert.That(((int)preview["changed"]!, (int)result["changed"]!), Is.EqualTo((4, 2)));
        JsonArray left = (await SendAsync("GET", "users?search=trial"))["items"]!.AsArray();
        Assert.That(string.Join(' ', left.Select(user => user!["name"])), Is.EqualTo("again late paid"));
        Assert.That((await ProgramRun.RunAsync("audit", "--config", _fleet.Files.Config)).Output, Has.One.Contains("action=delete"));

        Task AddAsync(string name) =>
            SendAsync("POST", "users", $$"""{ "name": "{{name}}", "expiresText": "2020/1/1", "note": "trial" }""");
    }

    [Test]
    public async Task A_credential_of_the_caller_is_unique_and_ends_with_a_rotation()
    {
        string body = $$"""{ "name": "shop", "uuid": "{{Guid.NewGuid()}}", "trojanPassword": "secret" }""";
        Assert.That((string?)(await SendAsync("POST", "users", body))["trojanPassword"], Is.EqualTo("secret"));
        Assert.That((await _fleet.Connect().V2Async("POST", "users", body)).Outcome, Is.EqualTo("409 already_exists"));
        ApiReply copy = await _fleet.Connect().V2Async("POST", "users", """{ "name": "copy", "trojanPassword": "secret" }""");
        Assert.That(copy.Outcome, Is.EqualTo("409 conflict"));

        await SendAsync("POST", "users/shop/rotate-links", """{ "graceDays": 0 }""");

        Assert.That((int)(await SendAsync("GET", "users?search=secret"))["total"]!, Is.Zero);
    }

    [Test]
    public async Task A_negative_grace_period_revokes_no_link()
    {
        string? id = (string?)(await SendAsync("POST", "users", """{ "name": "typo" }"""))["uuid"];

        ProgramResult renewal = await ProgramRun.RunAsync("users", "renew", "typo", "--days", "-3", "--config", _fleet.Files.Config);

        Assert.That(renewal.Errors, Has.One.Contains("grace period must be 0 to 365"));
        Assert.That((string?)(await SendAsync("GET", "users/typo"))["uuid"], Is.Not.Null.And.EqualTo(id));
    }

    [Test]
    [Long]
    public async Task The_command_line_takes_input_as_people_type_it()
    {
        Assert.That(
            await RunAsync("add @علي\u200F --note @tg --expires ۱۴۳۹/۰۱/۰۱ --quota 1,5GB --devices=۳ --reset monthly:15"),
            Does.Contain("Persian calendar: the last day is 2060-03-20")
        );
        await RunAsync("extend @علی ۲ days 512M");
        await RunAsync("edit @علی --expires +1w --quota +1G");
        Assert.That(await RunAsync("bulk disable --search @tg", exitCode: 2), Does.Contain("1 user would be disabled"));
        Assert.That(await RunAsync("bulk extend nobody --by 1d --yes", exitCode: 1), Does.Contain("There is no user nobody"));
        await RunAsync("bulk edit @علی --groups vip --yes");
        Assert.That(await RunAsync("bulk extend --group vpi --by 1d --yes"), Does.StartWith("No user matches the selection."));

        Assert.That(
            await RunAsync("list --group vip --sort last-seen --desc --page ۱"),
            Does.Match(@"^@علي: on, until 2060-03-30.*, in vip, 0 B of 3 GB used until \d+-\d+-15.*, 0 of 3 devices connected \(@tg\)$")
        );
        Assert.That(await RunAsync("add past --expires 2020-01-31"), Does.Contain("is in the past"));
    }

    [Test]
    [Long]
    public async Task A_lapsed_user_is_renewed_and_other_changes_say_that_they_do_not_help()
    {
        await SendAsync("POST", "users", """{ "name": "lapsed", "expiresText": "2020/1/1", "quotaText": "50GB" }""");

        Assert.That(await RunAsync("edit lapsed --quota 40GB"), Does.Contain("cannot connect, because the account has expired"));
        Assert.That(await RunAsync("extend lapsed 10GB --top-up", exitCode: 1), Does.Contain("Renew with a time"));
        Assert.That(await RunAsync("extend lapsed 30d 60GB --renew --dry-run"), Does.Contain("lapsed: on").And.Contain("0 B of 60 GB"));
        Assert.That((string?)(await SendAsync("GET", "users/lapsed"))["state"], Is.EqualTo("expired"));
        Assert.That(await RunAsync("bulk extend lapsed --by 30d --renew --yes"), Is.EqualTo("1 user was given a new period: lapsed."));
        Assert.That(await RunAsync("extend lapsed 10GB --top-up"), Does.Contain("lapsed: on").And.Contain("0 B of 50 GB"));
        Assert.That(await RunAsync("extend lapsed -4GB", exitCode: 1), Does.Contain("Only a top-up can take data back"));
        Assert.That(await RunAsync("extend lapsed -4GB --renew", exitCode: 1), Does.Contain("Only a top-up can take data back"));
        Assert.That(await RunAsync("extend lapsed -4GB --top-up"), Does.Contain("0 B of 46 GB"));
        Assert.That(await RunAsync("bulk extend lapsed --by -90GB --top-up --yes"), Does.Contain("less extra data: lapsed."));
        Assert.That(await RunAsync("show lapsed"), Does.Contain("0 B of 40 GB"));
    }

    [Test]
    public async Task A_user_is_renamed_and_a_mistaken_extension_is_taken_back()
    {
        JsonNode added = await SendAsync("POST", "users", """{ "name": "old", "expiresAt": "2099-01-31T00:00:00Z" }""");

        Assert.That(await RunAsync("rename OLD new"), Does.StartWith("OLD is now new."));
        Assert.That(await RunAsync("bulk extend new --by -20d --yes"), Is.EqualTo("1 user was shortened: new."));
        await RunAsync("extend new -1w");

        JsonNode user = await SendAsync("GET", "users/new");
        Assert.That((string?)user["expiresAt"], Is.EqualTo("2099-01-04T00:00:00Z"));
        Assert.That((string?)user["subscriptionToken"], Is.Not.Null.And.EqualTo((string?)added["subscriptionToken"]));
    }

    [Test]
    public async Task A_repeated_rename_returns_its_first_result()
    {
        const string Body = """{ "newName": "second" }""";
        await SendAsync("POST", "users", """{ "name": "first" }""");

        ApiReply first = await _fleet.Connect().V2Async("POST", "users/first/rename", Body, "rename");
        ApiReply again = await _fleet.Connect().V2Async("POST", "users/first/rename", Body, "rename");

        Assert.That((again.Status, again.Body), Is.EqualTo((200, first.Body)));
    }

    [Test]
    [Long]
    public async Task The_command_line_sells_renews_and_undoes_with_a_plan()
    {
        await RunAsync("plans add Monthly --duration 30d --quota 50GB --reset monthly --devices 2 --groups paid --on-hold");
        await RunAsync("add buyer --plan monthly --devices 3");
        Assert.That(
            await RunAsync("plans edit monthly --quota 60GB --reset never --on-hold false"),
            Is.EqualTo("Monthly: 30 days, 60 GB, 2 devices, in paid")
        );
        Assert.That(await RunAsync("show buyer"), Does.Contain("plan Monthly, in paid, 0 B of 50 GB used").And.Contain("0 of 3 devices"));

        Assert.That(await RunAsync("extend buyer --renew"), Does.Contain("60 days").And.Contain("of 110 GB").And.Contain("of 2 devices"));
        Assert.That(await RunAsync("undo buyer --dry-run"), Does.StartWith("This would undo"));
        Assert.That(await RunAsync("undo buyer"), Does.Contain("renewal, plan Monthly, 30 days, 60 GB").And.Contain("50 GB left"));
        Assert.That(await RunAsync("undo buyer", exitCode: 1), Does.Contain("no purchase to undo"));

        await RunAsync("plans remove monthly");
        Assert.That(await RunAsync("bulk extend buyer --renew --yes"), Does.StartWith("1 user was given a new period"));
        Assert.That(await RunAsync("purchases buyer"), Does.StartWith("buyer: 100 GB left").And.Contain("60 days from the first use"));
        Assert.That(await RunAsync("add nobody --plan monthly", exitCode: 1), Does.Contain("There is no plan monthly"));
    }

    [TestCase("1y", 365)]
    [TestCase("2099-01-31", null)]
    public async Task An_account_without_a_plan_renews_for_its_last_term_and_guesses_none(string expiry, int? days)
    {
        await RunAsync($"add term{days} --expires {expiry} --quota 2GB --reset 1d");
        await RunAsync($"extend term{days} 3d");

        ApiReply renewal = await _fleet.Connect().V2Async("POST", $"users/term{days}/extend", """{ "kind": "renewal" }""");

        Assert.That(renewal.Status, Is.EqualTo(days is null ? 400 : 200), renewal.Body);
        Assert.That((int?)renewal.Json["balance"]?["daysLeft"], Is.EqualTo((2 * days) + 3));
    }

    [TestCase("n", 200)]
    [TestCase("y", 404)]
    public async Task Removal_asks_first_in_a_terminal(string answer, int status)
    {
        await SendAsync("POST", "users", $$"""{ "name": "asked-{{answer}}" }""");
        string[] words = [.. ProgramRun.Nexaloak, "users", "remove", $"asked-{answer}", "--config", _fleet.Files.Config];
        string command = string.Join(' ', words.Select(word => $"'{word}'"));

        using var terminal = ProgramRun.StartCommand("sh", "-c", $"echo {answer} | script -qec \"$0\" /dev/null", command);

        Assert.That((await terminal.WaitAsync(Eventually.Limit)).Output, Has.One.Contains("Remove this user? [y/N]"));
        Assert.That((await _fleet.Connect().V2Async("GET", $"users/asked-{answer}")).Status, Is.EqualTo(status));
    }

    private async Task<JsonNode> SendAsync(string method, string path, string? body = null)
    {
        ApiReply reply = await _fleet.Connect().V2Async(method, path, body);
        Assert.That(reply.Status, Is.LessThan(300), reply.Body);
        return reply.Json;
    }

    private async Task<string> RunAsync(string line, int exitCode = 0)
    {
        ProgramResult result = await ProgramRun.RunAsync(["users", .. line.Split(' '), "--config", _fleet.Files.Config]);
        string text = string.Join('\n', result.Output.Concat(result.Errors));
        Assert.That(result.ExitCode, Is.EqualTo(exitCode), text);
        return text;
    }
}
