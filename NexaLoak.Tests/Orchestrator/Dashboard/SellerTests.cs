using System.Text.Json.Nodes;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Dashboard;

/// <summary>Plans, sales, renewals and undo on a phone.</summary>
[Parallelizable]
[Long]
internal sealed class SellerTests : BrowserFleet
{
    private const long Gigabyte = 1L << 30;

    [TestCase("en", "Add a user", "Name", "Add and copy", "Renew", "Renew for {0}", "Add days or data")]
    [TestCase("ru", "Добавить пользователя", "Имя", "Добавить и скопировать", "Продлить", "Продлить на {0}", "Добавить дни")]
    [TestCase("fa", "افزودن کاربر", "نام", "افزودن و کپی", "تمدید", "تمدید برای {0}", "افزودن روز")]
    [TestCase("zh", "添加用户", "名称", "添加并复制", "续费", "续费 {0}", "增加天数")]
    public async Task A_sale_takes_three_taps_and_the_name_and_any_renewal_two(
        string language,
        string addUser,
        string nameField,
        string sell,
        string renew,
        string renewFor,
        string add
    )
    {
        await CallAsync("POST", "plans", """{ "name": "Month", "days": 30, "quotaText": "50GB" }""");
        await CallAsync("POST", "plans", """{ "name": "Quarter", "days": 90, "quotaText": "50GB", "resetDays": 30 }""");
        await CallAsync("POST", "users", """{ "name": "imported", "expiresText": "2020-01-01", "quotaText": "10GB" }""");
        await CallAsync("POST", "users", """{ "name": "yearly", "expiresText": "1y", "quotaText": "600GB" }""");
        await OpenUsersAsync(language);
        var permissions = new JsonObject { ["permissions"] = new JsonArray("clipboardReadWrite", "clipboardSanitizedWrite") };
        await Browser.CallAsync("Browser.grantPermissions", permissions);

        await TakesAsync(3, async () =>
        {
            await TapInViewAsync(addUser);
            await Page.WaitAsync("document.activeElement.name === 'name'");
            Assert.That(await Page.ValueOfAsync(nameField), Is.Empty);
            await Browser.CallAsync("Input.insertText", new JsonObject { ["text"] = "anna" });
            await TapInViewAsync("Quarter");
            await Page.InspectAsync($"{language}-sale");
            await TapInViewAsync(sell);
        });
        string copied = (await Browser.EvaluateAsync("navigator.clipboard.readText()")).GetString()!;
        Assert.That(copied, Is.EqualTo($"{(await CallAsync("GET", "users/anna"))["links"]![0]}"));
        Assert.That(await BalanceAsync("anna"), Is.EqualTo(("Quarter", 90, 50)));

        await RenewAsync(renew, 90, "anna", expected: ("Quarter", 180, 100));
        await Page.WaitAsync("document.querySelectorAll('#purchases li').length === 2");
        await Page.InspectAsync($"{language}-user");
        await Page.TapAsync(add);
        await Page.InspectAsync($"{language}-add");
        await Page.ReadAsync("question.close()");

        await Page.GoAsync("users");
        await Page.InspectAsync($"{language}-list");
        string separator = language == "zh" ? "：" : ": ";
        await RenewAsync($"{renew}{separator}yearly", 365, "yearly", expected: (null, 730, 1200));
        await RenewAsync($"{renew}{separator}imported", 30, "imported", expected: ("Month", 30, 50));
        await RenewAsync($"{renew}{separator}imported", 90, "imported", expected: ("Quarter", 120, 100));
        await Page.ReadAsync("location.hash = 'plans'");
        await Page.ShowsAsync("Quarter");
        await Page.InspectAsync($"{language}-plans");

        async Task RenewAsync(string button, int days, string name, (string? Plan, int Days, int Gigabytes) expected)
        {
            string offer = renewFor.Replace("{0}", $"{days}", StringComparison.Ordinal);
            await TakesAsync(2, async () =>
            {
                await TapInViewAsync(button);
                await Page.WaitAsync($"{DashboardDriver.Control(offer)}?.lastChild.innerText.includes('{expected.Days}')");
                await Page.InspectAsync($"{language}-renew-{name}-{days}");
                await TapInViewAsync(offer);
            });
            Assert.That(await BalanceAsync(name), Is.EqualTo(expected));
        }
    }

    [Test]
    public async Task A_seller_manages_plans_and_a_change_affects_only_later_purchases()
    {
        const string Name = "<b>30/50</b> %2F";
        await OpenUsersAsync("en");
        await Page.TapAsync("Plans");
        await Page.TapAsync("Add a plan");
        await Page.TypeAsync("Name", Name);
        await Page.TypeAsync("Duration", "۳۰");
        await Page.TypeAsync("Quota", "50");
        await Page.TypeAsync("Devices", "2");
        await Page.TapAsync("On hold");
        await Page.InspectAsync("plan");
        await Page.AnswerAsync("Add");
        await Page.ShowsAsync($"{Name}\n30 days after first use · 50 GB · 2 devices");

        await Page.GoAsync("users");
        await Page.TapAsync("Add a user");
        await Page.TypeAsync("Name", "anna");
        await Page.TapAsync("Add and copy");

        // This fleet cannot enforce the plan's device limit, and says so.
        await Page.AnswerAsync("Close");
        await Page.ShowsAsync("30 days after first use");
        await Page.ReadAsync("location.hash = 'plans'");
        await Page.TapAsync($"Edit… {Name}");
        await Page.TypeAsync("Quota", "70");
        await Page.AnswerAsync("Save");
        Assert.That(await BalanceAsync("anna"), Is.EqualTo((Name, 30, 50)));

        await Page.GoAsync("users");
        await Page.TapAsync("Renew: anna");
        await Page.AnswerAsync("Renew for 30 days");
        Assert.That(await BalanceAsync("anna"), Is.EqualTo((Name, 60, 120)));

        await Page.TapAsync("Plans");
        await Page.TapAsync($"Remove… {Name}");
        await Page.AnswerAsync("Remove");
        await Page.ShowsAsync("None yet.");
        await Page.GoAsync("users");
        await Page.TapAsync("Renew: anna");
        await Page.ShowsAsync("Renew for 30 days · as last time");
    }

    [Test]
    public async Task Added_data_is_previewed_listed_and_undone()
    {
        await CallAsync("POST", "users", """{ "name": "anna", "expiresText": "30d", "quotaText": "2GB", "resetDays": 1 }""");
        await OpenUsersAsync("en");
        await Page.ShowsAsync("30 days left");
        await Page.TapAsync("anna");
        await Page.WaitAsync("document.querySelector('.page dl, .page button')?.matches('#balance dl')");

        await Page.TapAsync("Add days or data");
        await Page.TapAsync("3 days");
        await Page.TypeAsync("Data to add", "20");
        await Page.TapAsync("Preview");
        await Page.WaitAsync(@"/33 days left\s+Data left\s+22 GB.*Includes extra data\s+20 GB\s+until \d{4}/s.test(question.innerText)");
        await Page.InspectAsync("addition");
        Assert.That(await BalanceAsync("anna"), Is.EqualTo(((string?)null, 30, 2)));
        await Page.AnswerAsync("Add");
        Assert.That(await BalanceAsync("anna"), Is.EqualTo(((string?)null, 33, 22)));
        Assert.That((long?)(await CallAsync("GET", "users/anna"))["quotaBytes"], Is.EqualTo(2 * Gigabyte));
        await Page.WaitAsync(@"/Extra data · \+3 days · \+20 GB\s+.* UTC · login-/.test(purchases.innerText)");

        await Page.TapAsync("Undo");
        await Page.ShowsAsync("30 days left");
        await Page.InspectAsync("undo");
        await CallAsync("POST", "users/anna/extend", """{ "by": "1d" }""");
        await Page.TapAsync("Undo");
        await Page.WaitAsync("document.querySelector('dialog [role=alert]').innerText");
        Assert.That(await BalanceAsync("anna"), Is.EqualTo(((string?)null, 34, 22)), "a purchase that the dialog has not shown stays");
        await Page.AnswerAsync("Cancel");

        foreach ((string latest, int days, int gigabytes) in new[] { ("Days or data added", 33, 22), ("Extra data", 30, 2) })
        {
            await Page.WaitAsync($"document.querySelector('#purchases li').innerText.startsWith('{latest}')");
            await Page.TapAsync("Undo");
            await Page.AnswerAsync("Undo", times: 2);
            Assert.That(await BalanceAsync("anna"), Is.EqualTo(((string?)null, days, gigabytes)));
        }
    }

    [Test]
    public async Task Many_users_get_a_plan_and_are_renewed_each_on_its_own_terms()
    {
        await CallAsync("POST", "plans", """{ "name": "Month", "days": 30, "quotaText": "50GB" }""");
        await CallAsync("POST", "users", """{ "name": "anna", "expiresText": "2020-01-01", "quotaText": "10GB" }""");
        await CallAsync("POST", "users", """{ "name": "ben", "expiresText": "7d", "quotaText": "5GB" }""");
        await OpenUsersAsync("en");
        await Page.TapAsync("Select anna");
        await Page.TapAsync("Change 1 selected");
        await Page.ChooseAsync("Action", "Edit");
        await Page.ChooseAsync("Plan for the next renewal", "Month");
        await Page.TapAsync("Preview");
        await Page.AnswerAsync("Edit: 1 user");
        Assert.That(await BalanceAsync("anna"), Is.EqualTo(("Month", 0, 10)));

        await Page.TapAsync("Change all 2");
        await Page.ChooseAsync("Action", "Renew");
        await Page.TapAsync("Preview");
        await Page.WaitAsync(@"/anna will then be.*30 days left\s+Data left\s+50 GB/s.test(question.innerText)");
        await Page.InspectAsync("bulk-renewal");
        await Page.AnswerAsync("Renew: 2 users");

        Assert.That(await BalanceAsync("anna"), Is.EqualTo(("Month", 30, 50)));
        Assert.That(await BalanceAsync("ben"), Is.EqualTo(((string?)null, 14, 10)));
    }

    private async Task OpenUsersAsync(string language)
    {
        await LogInAsync();
        await Page.SwitchLanguageAsync(language);
        await Page.GoAsync("users");
    }

    // The page counts the taps that reach it, until the dialog has closed.
    private async Task TakesAsync(int taps, Func<Task> task)
    {
        await Page.ReadAsync("(window.taps = 0, window.onpointerdown = () => void window.taps++, 0)");
        await task();
        await Page.WaitAsync("!question.open && !said.hidden");
        Assert.That(await Page.ReadAsync("taps"), Is.EqualTo($"{taps}"));
    }

    // Scrolling would be a further gesture.
    private async Task TapInViewAsync(string text)
    {
        await Page.WaitAsync(DashboardDriver.Control(text));
        string isInView = $$"""
            ((control, box = control.getBoundingClientRect()) => control.contains(
                document.elementFromPoint(box.x + box.width / 2, box.y + box.height / 2)))
            ({{DashboardDriver.Control(text)}})
            """;
        await Page.ReadAsync("scrollTo(0, 0)");
        Assert.That(await Page.ReadAsync(isInView), Is.EqualTo("true"), $"{text} is in view");
        await Page.TapAsync(text);
    }

    private async Task<(string? Plan, int Days, int Gigabytes)> BalanceAsync(string name)
    {
        JsonNode user = await CallAsync("GET", $"users/{name}");
        return ((string?)user["plan"], (int)user["balance"]!["daysLeft"]!, (int)((long)user["balance"]!["leftBytes"]! / Gigabyte));
    }
}
