using System.Text;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Subscriptions;
using NexaLoak.Orchestrator.Xray.Profiles;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Subscriptions;

/// <summary>Who gets which form of a subscription.</summary>
[Parallelizable(ParallelScope.All)]
public sealed class SubscriptionFormTests
{
    private const string Id = "3f0c7b4e-7e1c-4b0c-9d6e-0a4b5a0f9f11";

    [TestCase("v2rayNG/1.9.30", "*/*", "", 3)]
    [TestCase("HiddifyNext/2.5.7 (android) like ClashMeta v2ray sing-box", "*/*", "", 0)]
    [TestCase("v2rayNG/1.9.30", "*/*", "links", 0)]
    [TestCase("HiddifyNext/4.1.1 (ios) like ClashMeta v2ray sing-box", "*/*", "v2ray", 0)]
    [TestCase("", "", "", 0)]
    [TestCase("SFA/1.12.0 (Build 1; sing-box 1.12.0)", "*/*", "", 1)]
    [TestCase("SFA/1.14.0 (660; sing-box 1.14.0; language en_US)", "*/*", "", 1)]
    [TestCase("SFI/2.0.1 (Build 3; sing-box 2.0.1)", "*/*", "sing-box", 1)]
    [TestCase("SFA/1.14.0 (660; sing-box 1.13.21; language en_US)", "*/*", "", 1)]
    [TestCase("SFA/1.14.0-alpha.2 (640; sing-box 1.14.0-alpha.2; language en_US)", "*/*", "", 1)]
    [TestCase("Karing/1.2 (like; sing-box 1.14.0)", "*/*", "", 1)]
    [TestCase("Karing/1.1", "*/*", "", 1)]
    [TestCase("clash-verge/v2.0", "*/*", "", 2)]
    [TestCase("ClashMeta/1.0", "*/*", "", 2)]
    [TestCase("Mozilla/5.0 (X11; Linux x86_64)", "text/html,application/xhtml+xml", "", 4)]
    [TestCase("Mozilla/5.0 (X11; Linux x86_64)", "text/html,application/xhtml+xml", "xray", 3)]
    [TestCase("SFA/1.12.0", "", "Clash-Meta", 2)]
    [TestCase("SFA/1.12.0", "", "usage", null)]
    public void The_form_is_the_one_that_the_path_names_or_follows_from_the_app(string agent, string accept, string form, int? expected) =>
        Assert.That(SubscriptionForms.For(agent, form, accept)?.Form, Is.EqualTo((SubscriptionForm?)expected));

    [TestCase("SFA/1.14.0 (660; sing-box 1.14.0; language en_US)", "1.14")]
    [TestCase("SFA (sing-box 1.14.4; language en_US)", "1.14")]
    [TestCase("SFW (sing-box 1.15.0; language ru_RU)", "1.15")]
    [TestCase("SFI/2.0.1 (Build 3; sing-box 2.0.1)", "2.0")]
    [TestCase("SFA/1.14.0 (660; sing-box 1.13.21; language en_US)", "1.13")]
    [TestCase("SFA/1.14.0-alpha.2 (640; sing-box 1.14.0-alpha.2; language en_US)", null)]
    [TestCase("Karing/1.2 (like; sing-box 1.14.0)", null)]
    public void Only_a_release_of_an_official_app_states_its_version_of_sing_box(string agent, string? version) =>
        Assert.That(SubscriptionForms.For(agent)!.Core!.Version?.ToString(), Is.EqualTo(version));

    [TestCase("G", true)]
    [TestCase("GET /index.html", true)]
    [TestCase("GET /3f0c7b4e-7e1c-4b0c-9d6e-0a4b5a0f9f11 HTTP/1.1\r\nHost: x\r\n", true)]
    [TestCase("GET /a/b/c/d/e/f/g/h/i/j/k/l/m/n/o/p/q HTTP/1.1\r\n\r\n", false)]
    [TestCase("POST /", false)]
    [TestCase("PRI * HTTP/2.0", false)]
    [TestCase("\u0016\u0003\u0001", false)]
    public void Whatever_can_be_no_request_for_a_subscription_is_passed_on_at_once(string sent, bool mayBecome) =>
        Assert.That(SubscriptionRequest.Read(Encoding.Latin1.GetBytes(sent)), mayBecome ? Is.SameAs(SubscriptionRequest.Unfinished) : Is.Null);

    [TestCase($"/{Id}?x=1", Id, "")]
    [TestCase("/3F0C7B4E-7E1C-4B0C-9D6E-0A4B5A0F9F11/", Id, "")]
    [TestCase($"/{Id}/clash", Id, "clash")]
    [TestCase($"/{Id}/assign", Id, "assign")]
    [TestCase($"/{Id}/assign/de", Id, "assign/de")]
    [TestCase($"/{Id}/assign?cc=de", Id, "assign/de")]
    [TestCase("/sub/Abc", "Abc", "")]
    [TestCase("/json/Abc", "Abc", "json")]
    [TestCase("/sub/Abc/v2ray-json", "Abc", "v2ray-json")]
    [TestCase("/secret/panel/sub/Abc/", "Abc", "")]
    [TestCase($"/sub/{Id}", Id, "")]
    [TestCase("/secret/clash/Abc?name=x", "Abc", "clash")]
    [TestCase("/api/sub/Abc/mihomo", "Abc", "mihomo")]
    [TestCase("/Abc/singbox", "Abc", "singbox")]
    [TestCase("/sub/v3.Abc/clash_meta", "v3.Abc", "clash_meta")]
    [TestCase("/sub/Abc/links_base64", "Abc", "links_base64")]
    [TestCase("/sub/Abc/outline", "Abc", "outline")]
    [TestCase("/sub/%D8%B9%D9%84%DB%8C", "علی", "")]
    [TestCase("/sub/张三", "张三", "")]
    [TestCase("/sub/a+b%20c", "a+b c", "")]
    [TestCase("/sub/clash", "clash", "")]
    [TestCase("/sub/3F0C7B4E-7E1C-4B0C-9D6E-0A4B5A0F9F11", "3F0C7B4E-7E1C-4B0C-9D6E-0A4B5A0F9F11", "")]
    public void A_request_is_read_as_apps_write_it(string path, string token, string form)
    {
        SubscriptionRequest request = SubscriptionRequest.Read(
            Encoding.UTF8.GetBytes($"HEAD {path} HTTP/1.1\r\nuser-AGENT:  SFA/1.12 \r\nhost: x:443\r\nAccept: */*\r\n\r\n"))!;

        Assert.That(request.IsHead, Is.True);
        Assert.That(
            request.Queries.Single(query => query.Token == token),
            Is.EqualTo(new SubscriptionQuery(token) { Form = form, Agent = "SFA/1.12", Host = "x:443", Accept = "*/*" }));
    }

    [TestCase("HTTP/1.1\r\n\r\n", true)]
    [TestCase("HTTP/1.0\r\n\r\n", false)]
    [TestCase("HTTP/1.1\r\nConnection: Close\r\n\r\n", false)]
    [TestCase("HTTP/1.1\r\nContent-Length: 5\r\n\r\n", false)]
    [TestCase("HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n", false)]
    [TestCase("HTTP/1.1\r\n\r\nGET /", false)]
    public void A_connection_stays_open_only_if_nothing_follows_the_headers(string rest, bool expected) =>
        Assert.That(SubscriptionRequest.Read(Encoding.UTF8.GetBytes($"GET /a {rest}"))!.KeepsAlive, Is.EqualTo(expected));
}
