using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using NexaLoak.Orchestrator.Features.Subscriptions.Page;
using NexaLoak.Orchestrator.Fleet.Traffic;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Links;
using NexaLoak.Orchestrator.Xray.Profiles;
using NexaLoak.Tests.Orchestrator.Xray.Profiles;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Subscriptions;

/// <summary>Which apps the page offers, and which format each app gets.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed partial class ClientAppTests
{
    private const string Android = "Mozilla/5.0 (Linux; Android 10; K) AppleWebKit/537.36 Chrome/140.0.0.0 Mobile Safari/537.36";
    private const string Phone = "Mozilla/5.0 (iPhone; CPU iPhone OS 18_6 like Mac OS X) AppleWebKit/605.1.15 Mobile/15E148";
    private const string Windows = "Mozilla/5.0 (Windows NT 10.0; Win64; x64) AppleWebKit/537.36 Chrome/140.0.0.0";
    private const string Mac = "Mozilla/5.0 (Macintosh; Intel Mac OS X 10_15_7) AppleWebKit/605.1.15 Version/18.6";
    private const string Linux = "Mozilla/5.0 (X11; Linux x86_64; rv:140.0) Gecko/20100101 Firefox/140.0";

    private static readonly ClientServer Tls = new()
    {
        Title = "n1",
        Protocol = "vless",
        Host = "192.0.2.1",
        Port = 443,
        Id = "id",
        Security = "tls",
    };
    private static readonly ClientServer Reality = Tls with
    {
        Title = "reality",
        Security = "reality",
        MinClientVersion = new Version(26, 3, 27),
    };

    [TestCase("v2rayNG/2.3.5|v2rayNG/1.8.29|v2rayN/7.24.8|Happ/3.1.0/ios|Streisand/48|INCY/3.3.6|V2Box 9.8;IOS", SubscriptionForm.Xray)]
    [TestCase("v2rayNG/1.8.5|v2rayNG|v2rayN/6.23|Happy/1|curl/8|Throne/1 (Prefer ClashMeta)|", SubscriptionForm.Links)]
    [TestCase("Clash|ClashforWindows/0.20.39|clash-nyanpasu/v1.6.1|ClashMi/1.0|Flowvy/1.2|ClashX Meta/v1.4", SubscriptionForm.Clash)]
    [TestCase("koala-clash/1.0|FlClash X/v0.3|OpenClash|Stash/3.1 Clash/1.9.0|Sparkle/1.6 mihomo/1.19", SubscriptionForm.Clash)]
    [TestCase("Karing/1.2 mihomo/1.19|singbox", SubscriptionForm.SingBox)]
    [TestCase("HiddifyNextX/4.1.1 like ClashMeta|NekoBox/Android/1.4 (Prefer ClashMeta Format)", SubscriptionForm.Links)]
    [TestCase("Shadowrocket/2615", SubscriptionForm.Links)]
    [TestCase("Outline/1.15", SubscriptionForm.Outline)]
    public void An_app_gets_the_best_format_that_it_reads(string agents, SubscriptionForm form) =>
        Assert.That(agents.Split('|').Select(agent => FormatFor(agent).Form), Is.All.EqualTo(form));

    [Test]
    public void No_row_hides_a_later_one()
    {
        foreach (ClientApp app in ClientApps.All)
        {
            Assert.That(app.Agents.Select(agent => ClientApps.Find(agent)?.Name), Is.All.EqualTo(app.Name));
        }
    }

    [TestCase(Android, "Happ, v2rayNG, INCY, V2Box", "play.google.com")]
    [TestCase(Phone, "Happ, Streisand, INCY, V2Box", "apps.apple.com")]
    [TestCase(Mac, "Happ, v2rayN, Streisand, INCY, V2Box", "apps.apple.com")]
    [TestCase(Windows, "Happ, v2rayN, INCY", "github.com")]
    [TestCase(Linux, "Happ, v2rayN, INCY", "github.com")]
    [TestCase("", "Happ, v2rayNG, v2rayN, Streisand, INCY, V2Box", "play.google.com")]
    public void With_the_default_preset_only_the_systems_Xray_apps_are_offered(string browser, string apps, string store)
    {
        string page = PageFor(browser, Reality, Reality with { Network = "xhttp" });

        Assert.That(Offered(page), Is.EqualTo(apps));
        Assert.That(page, Does.Match($"Install the app: <bdi>Happ[^<]*</bdi></h3><span>[^<]*<a [^>]*href=\"https://{store}/"));
    }

    [Test]
    public void One_usable_entry_is_enough_to_offer_an_app()
    {
        const string WithXray = "Happ, Streisand, INCY, V2Box";
        Assert.That(Offered(PageFor(Phone, Reality, Tls)), Is.EqualTo($"{WithXray}, Hiddify, Shadowrocket, Stash"));
        Assert.That(Offered(PageFor(Phone, Reality, Tls with { Network = "xhttp" })), Is.EqualTo(WithXray));
        Assert.That(PageFor(Phone, Tls with { Network = "quic" }), Does.Contain("No known app").And.Not.Contain("Install the app"));
    }

    // The app decodes the address twice. It appends the decoded fragment, and parses the result as a strict URI.
    [TestCase("https://x.test/t", "VPN #1")]
    [TestCase("https://x.test/a+b%25c", "100% \"fast\" + فیلتر")]
    public void The_button_of_v2rayNG_survives_its_decoding(string url, string title)
    {
        string[] parts = ClientApps.Find("v2rayNG/2.3.5")!.Import!(url, Uri.EscapeDataString(title)).Split("url=")[1].Split('#');

        Assert.That(WebUtility.UrlDecode(Uri.UnescapeDataString(parts[0])), Is.EqualTo(url));
        Assert.That(Uri.UnescapeDataString(parts[1]), Is.EqualTo(Uri.EscapeDataString(title)));
    }

    [Test]
    public void The_page_says_how_to_add_and_update_a_subscription()
    {
        Assert.That(
            PageFor(Android, Reality),
            Does.Contain("v2rayng://install-config?url=https%3A%2F%2Fx.test%2Ft#A%2526B")
                .And.Match("2dust/v2rayNG.*Enable automatic update")
        );
        Assert.That(
            PageFor(Windows, Reality),
            Does.Contain("href=\"#link\">v2rayN<").And.Contain("id=\"link\"").And.Match("2dust/v2rayN/.*paste it.*update interval")
        );
    }

    [Test]
    public void An_app_based_on_sing_box_keeps_all_links_and_is_warned_if_it_can_use_none()
    {
        string[] lines = LinksFor("HiddifyNext/4.1.1", [Reality]);

        Assert.That(Uri.UnescapeDataString(lines[0]), Does.EndWith("Use an app with Xray"));
        Assert.That(lines[1..], Is.EqualTo(new[] { ClientLinks.Of(Reality) }));
    }

    [Test]
    public void The_first_link_is_one_that_the_app_can_use_and_no_reserve()
    {
        ClientServer reserve = Tls with { Title = "reserve", Port = 8443, IsReserve = true };
        ClientServer[] all = [reserve, Reality, Tls];

        Assert.That(LinksFor("v2rayNG/2.0.17", all), Is.EqualTo(new[] { Reality, Tls, reserve }.Select(ClientLinks.Of)));
        Assert.That(LinksFor("v2rayNG/2.0.16", all), Is.EqualTo(new[] { Tls, reserve }.Select(ClientLinks.Of)));
        Assert.That(LinksFor("HiddifyNext/4.1.1", all), Is.EqualTo(new[] { Tls, reserve }.Select(ClientLinks.Of)));
        Assert.That(LinksFor("Shadowrocket/2615", all), Is.EqualTo(new[] { Tls, reserve, Reality }.Select(ClientLinks.Of)));
    }

    [TestCase("v2rayNG/1.8.29", false)]
    [TestCase("v2rayNG/2.0.16", false)]
    [TestCase("v2rayN/7.19.5", false)]
    [TestCase("v2rayNG/2.0.17", true)]
    [TestCase("v2rayN/7.20.0", true)]
    [TestCase("Happ/4.2.1/ios", true)]
    public void An_old_Xray_fails_over_without_REALITY_and_probes_no_loopback(string agent, bool isCurrent)
    {
        JsonNode config = XrayProfile.Of(DefaultEntries.Of(3), DirectSites.None, core: FormatFor(agent).Core)[0]!;
        string[] observed = [.. config["observatory"]!["subjectSelector"]!.AsArray().GetValues<string>()];
        IEnumerable<string> probed = config["outbounds"]!
            .AsArray()
            .Where(outbound => observed.Any(prefix => $"{outbound!["tag"]}".StartsWith(prefix, StringComparison.Ordinal)))
            .Select(outbound => $"{outbound!["protocol"]}");

        Assert.That(config.ToJsonString(), Does.Contain(":8443"), "a reserve");
        Assert.That(probed, Is.Not.Empty.And.All.EqualTo(isCurrent ? "loopback" : "vless"));
        Assert.That(config.ToJsonString().Contains("reality", StringComparison.Ordinal), Is.EqualTo(isCurrent));
    }

    [TestCase("v2rayNG/2.3.0", true)]
    [TestCase("v2rayNG/2.3.5", true)]
    [TestCase("v2rayNG/2.2.6", false)]
    [TestCase("v2rayNG/1.8.29", false)]
    [TestCase("v2rayN/7.24.8", false)]
    [TestCase("Happ/4.2.1/ios", false)]
    public void An_Xray_app_finds_each_address_where_its_version_reads_it(string agent, bool isFlat)
    {
        JsonNode[] settings =
        [
            .. from config in XrayProfile.Of(DefaultEntries.Of(3), DirectSites.None, core: FormatFor(agent).Core)
            from outbound in config!["outbounds"]!.AsArray()
            where (string?)outbound!["protocol"] == "vless"
            select outbound["settings"]!,
        ];

        Assert.That(settings.Select(one => one["address"] is not null), Is.Not.Empty.And.All.EqualTo(isFlat));
        Assert.That(settings.Select(one => one["vnext"] is null), Has.All.EqualTo(isFlat));
    }

    [TestCase("Stash/3.3.3 Clash/1.9.0", "auth", true)]
    [TestCase("clash-verge/v2.4.5", "password", true)]
    [TestCase("ClashMetaForAndroid/2.11.20.Meta", "password", false)]
    public void Each_Clash_app_gets_its_dialect_and_a_local_port_only_if_it_needs_one(string agent, string credential, bool hasPort)
    {
        SubscriptionFormat format = FormatFor(agent, "clash");
        JsonNode profile = JsonNode.Parse(
            ClashProfile.Write(DefaultEntries.Of(1), DirectSites.None, core: format.Core, hasLocalProxy: !format.ManagesCore)
        )!;

        JsonNode hysteria = profile["proxies"]!.AsArray().First(proxy => (string?)proxy!["type"] == "hysteria2")!;
        Assert.That((string?)hysteria[credential], Is.EqualTo(DefaultEntries.Of(1)[0].Id));
        Assert.That(profile["mixed-port"] is not null, Is.EqualTo(hasPort));
    }

    [TestCase("clash.meta/v1.19.2", false, false)]
    [TestCase("mihomo/1.19.13", true, false)]
    [TestCase("Sparkle/1.6 mihomo/1.19.22", true, true)]
    [TestCase("ClashMetaForAndroid/2.11.15.Meta", false, false)]
    [TestCase("clash-verge/v2.4.0", false, false)]
    [TestCase("clash-verge/v2.5.0", true, true)]
    [TestCase("OpenClash/0.46", true, true)]
    public void An_old_mihomo_gets_no_entry_that_it_lacks(string agent, bool hasEncryption, bool hasXhttp)
    {
        ClientServer[] entries = [Tls, Tls with { Encryption = "mlkem768x25519plus" }, Tls with { Network = "xhttp" }];

        Assert.That(entries.Select(FormatFor(agent).Core!.CanUse), Is.EqualTo([true, hasEncryption, hasXhttp]));
    }

    [Test]
    public void Apps_that_get_different_answers_have_different_cache_keys()
    {
        const string Agents =
            "v2rayNG/1.9.30|v2rayNG/2.2.6|v2rayNG/2.3.5|Happ/4|Stash/3|clash|ClashMetaForAndroid/2|SFA|SFA (sing-box 1.14.0)|curl|NekoBox";

        Assert.That(Agents.Split('|').Select(agent => $"{FormatFor(agent)}"), Is.Unique);
    }

    [TestCase("Happ/3.1.0/Android/17401234567", "Happ/3.1.0")]
    [TestCase("SFA/1.12.0 (Build 1; sing-box 1.12.0)", "SFA/1.12.0")]
    [TestCase("ClashX Meta/v1.4 (com.example)", "ClashX Meta/v1.4")]
    [TestCase("app<script>", "app")]
    [TestCase("=1+1", "")]
    public void Only_the_product_of_a_user_agent_is_kept(string header, string product) =>
        Assert.That(UserAgent.Parse(header).Product, Is.EqualTo(product));

    private static SubscriptionFormat FormatFor(string agent, string form = "") => SubscriptionForms.For(agent, form)!;

    private static string[] LinksFor(string agent, ClientServer[] servers) =>
        Encoding.UTF8.GetString(Convert.FromBase64String(LinkList.Of(servers, FormatFor(agent, "links").Core))).Split('\n');

    private static string PageFor(string browser, params ClientServer[] servers) =>
        UserPage.Of(
            new PageContent(
                "A&B",
                "",
                "https://x.test/t",
                [],
                servers,
                FleetUser.From(new UserRecord { Id = $"{Guid.Empty}" }),
                FleetTraffic.None,
                0
            )
            {
                System = ClientSystem.Of(browser),
            },
            "en"
        );

    private static string Offered(string page) => string.Join(", ", Button().Matches(page).Select(button => button.Groups[1].Value));

    [GeneratedRegex("data-app=\"([^\"]*)")]
    private static partial Regex Button();
}
