using NexaLoak.Orchestrator.Features.Subscriptions.Page;
using NexaLoak.Orchestrator.Features.Users.Administration;
using NexaLoak.Orchestrator.Fleet.Traffic;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Xray.Links;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Subscriptions;

/// <summary>The page that a browser gets.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class UserPageTests
{
    private const long Now = 1_900_000_000_000;

    private static readonly FleetUser Anna = new()
    {
        Name = "anna",
        Number = 1,
        Id = "3f0c7b4e-7e1c-4b0c-9d6e-0a4b5a0f9f11",
        CountedFromUnixMs = Now,
    };
    private static readonly ClientServer Server = new()
    {
        Title = "n1",
        Protocol = "vless",
        Host = "192.0.2.1",
        Port = 443,
        Id = "id",
    };
    private static readonly PageContent Page = new(
        "A&B",
        "https://t.me/acme",
        "https://x.test/t",
        [],
        [Server],
        Anna,
        FleetTraffic.None,
        Now
    );

    private static IEnumerable<TestCaseData> Inactive =>
        [
            new TestCaseData(Anna with { IsOff = true }, "is disabled").SetArgDisplayNames("disabled"),
            new TestCaseData(Anna with { ExpiresUnixMs = Now }, "renew.*Expired on.*2030-03-17").SetArgDisplayNames("expired"),
            new TestCaseData(
                Anna with
                {
                    UsedUpUntilUnixMs = Now + 1,
                    ResetDayOfMonth = 1,
                },
                "used up.*resets on.*2030-04-01"
            ).SetArgDisplayNames("over quota"),
        ];

    [TestCase("/t", "fa-IR,fa;q=0.9,en;q=0.8", "fa", "rtl")]
    [TestCase("/t", "de, en;q=0.3, RU;q=0.7", "ru", "ltr")]
    [TestCase("/t", "zh-Hant-TW", "zh", "ltr")]
    [TestCase("/t", "fa;q=0, *", "en", "ltr")]
    [TestCase("/t", ";;q=x", "en", "ltr")]
    [TestCase("/t?a=1&lang=en", "fa", "en", "ltr")]
    [TestCase("/t?lang=<b>", "ru", "ru", "ltr")]
    public void The_switch_or_else_the_browser_chooses_the_language(string target, string accepted, string code, string direction) =>
        Assert.That(UserPage.Of(Page, PageLanguage.Choose(target, accepted)), Does.Contain($"<html lang=\"{code}\" dir=\"{direction}\">"));

    [TestCaseSource(nameof(Inactive))]
    public void An_inactive_user_sees_why_and_where_to_get_help_but_no_servers(FleetUser user, string reason) =>
        Assert.That(
            UserPage.Of(Page with { User = user }, "en"),
            Does.Match(reason).And.Contain("href=\"https://t.me/acme\"").And.Not.Contain("Download").And.Not.Contain(Server.Host)
        );

    [Test]
    public void A_user_without_servers_sees_why_in_every_language()
    {
        foreach (PageText text in Translations.All)
        {
            Assert.That(
                UserPage.Of(Page with { Servers = [] }, text.Code),
                Does.Contain(text.NoServersAdvice).And.Not.Contain(text.Active).And.Not.Contain(text.Install)
            );
        }
    }

    [Test]
    public void A_user_on_hold_sees_the_duration_and_can_set_up_an_app() =>
        Assert.That(
            UserPage.Of(Page with { User = Anna with { HoldMs = 30 * TimeSpan.MillisecondsPerDay } }, "en"),
            Does.Match("first connect.*Days left</dt><dd>30<")
                .And.Contain("\"happ://add/https://x.test/t\"")
                .And.Contain("\"v2box://install-sub?url=https%3A%2F%2Fx.test%2Ft&amp;name=A%26B\"")
                .And.Contain("vless://id@192.0.2.1:443")
                .And.Not.Contain(Anna.Name)
        );

    [Test]
    public void Every_language_has_three_steps_and_a_reference_by_which_support_finds_the_user()
    {
        Assert.That(new UserSearch(Page.Reference, _ => []).Matches(Anna), Is.True);
        foreach (PageText text in Translations.All)
        {
            string reference = $"{text.Reference}</dt><dd><bdi class=\"reference\">{Page.Reference}<";
            Assert.That(UserPage.Of(Page, text.Code).Split("<li>"), Has.Length.EqualTo(4).And.One.Contains(reference));
            Assert.That(UserPage.Of(Page with { User = Anna with { ExpiresUnixMs = Now } }, text.Code), Does.Contain(reference));
        }
    }

    [TestCase("v2rayNG را امشب نصب کنید", "rtl")]
    [TestCase("New servers for ایران", "auto")]
    public void An_announcement_has_its_own_direction(string text, string direction) =>
        Assert.That(UserPage.Of(Page with { Announcements = [text] }, "en"), Does.Contain($"dir=\"{direction}\">{text}<"));

    [Test]
    public void Nothing_on_the_page_is_taken_for_markup()
    {
        const string Text = "\"x<b>";
        string page = UserPage.Of(
            new PageContent(Text, Text, Text, [Text], [Server with { Title = Text, Host = Text }], Anna, FleetTraffic.None, Now),
            Text
        );
        Assert.That(page, Does.Contain("<svg").And.Not.Contain("<b>").And.Not.Contain("\"x"));
    }
}
