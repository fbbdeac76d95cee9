using Microsoft.Extensions.DependencyInjection;
using NexaLoak.Orchestrator.Api.Operator;
using NexaLoak.Orchestrator.Demo.Emulators.Chats;
using NexaLoak.Orchestrator.Features.Alerts;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Access;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Providers.Chats;
using NexaLoak.Tests.Orchestrator.Api;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Alerts;

/// <summary>The bots' commands for users and metrics, on a real node.</summary>
[Slow]
public sealed class UserChatTests
{
    private EmbeddedFleet _fleet;
    private ChatEmulator _chats;
    private int _messages;

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        _chats = await ChatEmulator.StartAsync(CancellationToken.None);
        _fleet = await EmbeddedFleet.StartAsync();
        using var root = new OperatorClient(_fleet.Files.Data);
        await root.PostAsync("alerts", _chats.Document.Replace("operate", "admin", StringComparison.Ordinal), CancellationToken.None);
        await Eventually.Holds(() => Chat is not null, "the node knows the chats");
    }

    [OneTimeTearDown]
    public async Task StopAsync()
    {
        await _fleet.DisposeAsync();
        await _chats.DisposeAsync();
    }

    private IChat? Chat =>
        _fleet.Node.Services.GetRequiredService<AlertPlanReader>().Current.Chats.FirstOrDefault(chat => chat.Kind == "telegram");

    [TestCase(false, "in a private chat")]
    [TestCase(true, "nexaloak dashboard enable")]
    public async Task A_login_link_needs_a_private_chat_and_the_dashboard_over_HTTPS(bool isPrivate, string remedy)
    {
        var message = new ChatMessage("login", $"asker-{isPrivate}", Scopes.Admin, "/login") { IsPrivate = isPrivate };

        ChatAnswer? answer = await _fleet.Node.Services.GetRequiredService<ChatDesk>().AnswerAsync(Chat!, message, CancellationToken.None);

        Assert.That(answer!.Text, Does.Contain(remedy));
        Assert.That(_fleet.State.Access.Tokens.Keys, Has.None.StartWith("link-"));
    }

    [Test]
    public async Task A_user_is_added_changed_and_removed_and_a_double_tap_extends_once()
    {
        await SayAsync("add Ali R&D expires=۳۰d quota=10 GB reset=monthly:5 note=paid by=card");
        long expiry = _fleet.State.Users.Users["Ali R&D"].ExpiresUnixMs;
        string confirmation = (await SayAsync("extend ali r&d by=3d 1GB")).Confirm!;
        await SayAsync(confirmation);
        await SayAsync(confirmation);
        await ConfirmAsync("edit Ali R&D devices=۲");
        await ConfirmAsync("disable Ali R&D");

        var user = _fleet.State.Users.Users["Ali R&D"];
        Assert.That((user.ExpiresUnixMs - expiry, user.QuotaBytes), Is.EqualTo((3 * TimeSpan.MillisecondsPerDay, 11UL << 30)));
        Assert.That((user.Note, user.Devices, user.IsOff, user.ResetDayOfMonth), Is.EqualTo(("paid by=card", 2U, true, 5U)));
        Assert.That((await SayAsync($"users {user.Id}")).Text, Does.StartWith("Ali R&D: off"));
        Assert.That((await SayAsync("usage Ali R&D")).Text, Does.Contain("never seen"));
        await ConfirmAsync("revoke Ali R&D");
        Assert.That(_fleet.State.Users.Users[user.Name].Id, Is.Not.EqualTo(user.Id));
        await ConfirmAsync("delete Ali R&D");
        Assert.That(_fleet.State.Users.Users.ContainsKey(user.Name), Is.False);
    }

    [Test]
    public async Task Lists_have_pages_and_a_bulk_change_reaches_only_the_previewed_users()
    {
        for (int number = 10; number < 31; number++)
        {
            await _fleet.Connect().V2Async("POST", "users", $$"""{ "name": "trial{{number}}", "groups": ["trial"] }""");
        }

        Assert.That((await SayAsync("users group=trial sort=-name page=2")).Text, Does.StartWith("trial10:").And.Contain("1 of 21 users"));
        ChatAnswer preview = await SayAsync("bulk delete group=trial");
        Assert.That(preview.Text, Does.StartWith("21 users would be removed"));
        await SayAsync("add late groups=trial");
        Assert.That((await SayAsync(preview.Confirm!)).Text, Does.StartWith("The matching users have changed"));
        Assert.That(await ConfirmAsync("bulk delete group=trial"), Does.StartWith("22 users were removed"));
    }

    [TestCase("mary 30d 50GB", "mary", 30, 50)]
    [TestCase("Mary Ann 50 GB 2 weeks devices=2", "Mary Ann", 14, 50)]
    [TestCase("علی ۳۰ روز ۵۰ گیگ", "علی", 30, 50)]
    [TestCase("“room 101” 1mo quota=5GB", "room 101", 30, 5)]
    public async Task Terms_after_a_new_name_are_applied_and_repeated(string text, string name, int days, int gigabytes)
    {
        string reply = (await SayAsync($"add {text}")).Text;

        var user = _fleet.State.Users.Users[name];
        Assert.That(Math.Round(TimeSpan.FromMilliseconds(user.ExpiresUnixMs - user.AddedUnixMs).TotalDays), Is.EqualTo(days));
        Assert.That(user.QuotaBytes, Is.EqualTo((ulong)gigabytes << 30));
        Assert.That(reply, Does.Match($@"^{name}: until \d{{4}}-.*, {gigabytes} GB"));

        await ConfirmAsync($"extend \"{name}\" -3d");
        Assert.That(user.ExpiresUnixMs - _fleet.State.Users.Users[name].ExpiresUnixMs, Is.EqualTo(3 * TimeSpan.MillisecondsPerDay));
    }

    [TestCase("add \"flat 12\"", "flat 12: no expiry, unlimited traffic\n")]
    [TestCase("add flat 13 quota=1GB", "flat 13: no expiry, 1 GB\n")]
    [TestCase("add x 5550100", "x 5550100: no expiry, unlimited traffic\n")]
    [TestCase("add x 30", "unclear where the name ends")]
    [TestCase("add x 30 50", "unclear where the name ends")]
    [TestCase("add x 30 50GB", "unclear where the name ends")]
    [TestCase("add x 30 days 50", "unclear where the name ends")]
    [TestCase("add x 1m", "unclear where the name ends")]
    [TestCase("add x 30d 60d", "unclear where the name ends")]
    [TestCase("add x 30d expires=1d", "given twice")]
    [TestCase("add x -3d", "is not a duration")]
    [TestCase("add x -3GB", "is not a duration")]
    [TestCase("add x qouta=5GB", "'qouta' is unknown")]
    [TestCase("users page=0", "from 1 to")]
    [TestCase("extend x", "Say how much")]
    [TestCase("bulk delete", "Select the users")]
    [TestCase("bulk delete all=yes state=", "'state' is empty")]
    public async Task Bad_input_is_explained(string text, string error) => Assert.That((await SayAsync(text)).Text, Does.Contain(error));

    [Test]
    public async Task A_renewal_shows_its_result_first_and_a_double_tap_renews_once()
    {
        await SayAsync("add payer 30d 50GB");
        ChatAnswer preview = await SayAsync("renew payer 30d");
        Assert.That(preview.Text, Does.StartWith("Dry run").And.Contain("0 B of 100 GB used, with 50 GB for this period only"));

        await SayAsync(preview.Confirm!);
        await SayAsync(preview.Confirm!);
        await ConfirmAsync("topup payer 10GB");
        await ConfirmAsync("bulk renew search=payer by=30d");

        var user = _fleet.State.Users.Users["payer"];
        Assert.That((user.QuotaBytes, user.TopUpBytes), Is.EqualTo((50UL << 30, 110UL << 30)));
        Assert.That(Math.Round(TimeSpan.FromMilliseconds(user.ExpiresUnixMs - user.AddedUnixMs).TotalDays), Is.EqualTo(90));
    }

    [Test]
    public async Task A_plan_is_sold_and_renewed_and_a_double_tap_undoes_once()
    {
        await _fleet.Connect().V2Async("POST", "plans", """{ "name": "Один год", "days": 365, "quotaText": "600GB", "onHold": true }""");
        Assert.That((await SayAsync("plans")).Text, Is.EqualTo("Один год: 365 days from the first use, 600 GB"));
        Assert.That((await SayAsync("add Ivan P plan=один год")).Text, Does.StartWith("Ivan P: 365 days from the first use, 600 GB"));
        await ConfirmAsync("renew Ivan P");
        await ConfirmAsync("renew Ivan P plan=Один год");

        ChatAnswer preview = await SayAsync("undo Ivan P");
        await SayAsync(preview.Confirm!);
        await SayAsync(preview.Confirm!);

        Assert.That(preview.Text, Does.StartWith("This would undo").And.Contain("730 days"));
        Assert.That(
            (await SayAsync("purchases Ivan P")).Text,
            Does.Match(
                @"^Ivan P: .+ left, 730 days from the first use\n"
                    + @".+renewal, plan Один год, 365 days, 600 GB, by .+\(telegram\)\n.+sale, [^\n]+$"
            )
        );
    }

    [Test]
    public async Task A_confirmation_does_not_reach_another_user_who_has_taken_the_name()
    {
        await SayAsync("add first");
        await SayAsync("add second");
        ChatAnswer preview = await SayAsync("delete first");
        await _fleet.Connect().V2Async("POST", "users/first/rename", """{ "newName": "former" }""");
        await _fleet.Connect().V2Async("POST", "users/second/rename", """{ "newName": "first" }""");

        Assert.That((await SayAsync(preview.Confirm!)).Text, Does.StartWith("The matching users have changed"));
        Assert.That(_fleet.State.Users.Users.Keys, Is.SupersetOf((string[])["first", "former"]));
    }

    [Test]
    public async Task A_confirmation_that_is_too_long_for_a_button_can_be_typed()
    {
        string name = new('ж', 40);
        await SayAsync($"add {name}");
        _chats.Write($"/delete {name}");
        await Eventually.Holds(() => Question() is not null, "the bot asks");
        _chats.Write(Question()!.Text.Split('\n')[^1]);
        await Eventually.Holds(() => !_fleet.State.Users.Users.ContainsKey(name), "the user is removed");

        ChatReply? Question() => _chats.Replies.FirstOrDefault(reply => reply.Text.Contains("To confirm", StringComparison.Ordinal));
    }

    [Test]
    public async Task Metrics_has_all_six_kinds()
    {
        var vitals = new ReportVitals
        {
            Processor = 250,
            Memory = 400,
            Term = 3,
            LogIndex = 77,
        };
        FleetProposer proposer = _fleet.Node.Services.GetRequiredService<FleetProposer>();
        await Eventually.Holds(() => proposer.TryForward(new Command { ReportVitals = vitals }), "the report is sent");
        await Eventually.Holds(() => _fleet.State.Vitals.ContainsKey("n1"), "the report is applied");

        Assert.That(
            (await SayAsync("/metrics")).Text,
            Does.Match(@"^Leader n1, term \d+, commit index \d+\nn1 \w+: response time .+, CPU \d+ %, memory \d+ %, term \d+, log index")
                .And.EndWith("0 users online\n24 hours: 0 B\n7 days: 0 B\n30 days: 0 B\nCrashes in 30 days: 0\nBans in 30 days: 0")
        );
    }

    private async Task<string> ConfirmAsync(string text)
    {
        ChatAnswer question = await SayAsync(text);
        Assert.That(question.Confirm, Is.Not.Null, question.Text);
        return (await SayAsync(question.Confirm!)).Text;
    }

    // Each test has its own sender, and so its own rate limit.
    private async Task<ChatAnswer> SayAsync(string text)
    {
        var message = new ChatMessage($"m{Interlocked.Increment(ref _messages)}", TestContext.CurrentContext.Test.ID, Scopes.Admin, text);
        return (await _fleet.Node.Services.GetRequiredService<ChatDesk>().AnswerAsync(Chat!, message, CancellationToken.None))!;
    }
}
