using System.Text.Json.Nodes;
using NexaLoak.Orchestrator;
using NexaLoak.Orchestrator.Xray.Config;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Xray;

/// <summary>Our own keys in a VPN config, and Xray's aliases. The cases use single quotes.</summary>
[Parallelizable(ParallelScope.All)]
public sealed class FleetOptionsTests
{
    [TestCase("'nexaloak': 1", "", "$.nexaloak: this value is invalid. Write an object.")]
    [TestCase("'nexaloak': { 'dirct': [] }", "", "$.nexaloak.dirct: this key is unknown. Use direct")]
    [TestCase("'nexaloak': { 'failover': true }", "", "Write \"economical\" or \"fast\"")]
    [TestCase("'nexaloak': { 'direct': 'ir' }", "", "a list of at most 2000 strings")]
    [TestCase("'nexaloak': { 'direct': [null] }", "", "a list of at most 2000 strings")]
    [TestCase("'nexaloak': { 'site': { 'port': 70000 } }", "", "$.nexaloak.site.port: this value is invalid")]
    [TestCase(
        "'log': {}",
        "'nexaloak': { 'direct': [] }",
        "$.inbounds[0].nexaloak.direct: this key is unknown. Use paths, public, reserve, site."
    )]
    [TestCase("'log': {}", "'nexaloak': { 'reserve': 'yes' }", "nexaloak.reserve: this value is invalid. Write true or false.")]
    [TestCase("'log': {}", "'nexaloak': { 'public': { 'port': '443' } }", "public.port: this value is invalid")]
    [TestCase("'log': {}", "'nexaloak': { 'public': { 'security': true } }", "Write \"tls\" or \"none\"")]
    [TestCase("'log': {}", "'nexaloak': { 'public': { 'address': 'https://a.example' } }", "without a scheme or a port")]
    [TestCase("'log': {}", "'settings': { 'clients': [], 'users': [{ 'id': '${user}' }] }", "Xray ignores this list")]
    [TestCase("'log': {}", "'nexaloak': { 'paths': [] }", "a list of 1 to 16 objects")]
    [TestCase("'log': {}", "'nexaloak': { 'paths': [null] }", "a list of 1 to 16 objects")]
    [TestCase("'log': {}", "'nexaloak': { 'paths': [{}, { 'sni': 'a.test' }] }", "paths[1].sni: this key is unknown")]
    [TestCase("'log': {}", "'nexaloak': { 'paths': [{ 'fingerprint': 'opera' }] }", "one of chrome, firefox")]
    [TestCase("'log': {}", "'nexaloak': { 'paths': [{ 'fragment': '0-5,1' }] }", "bytes and milliseconds")]
    [TestCase("'log': {}", "'nexaloak': { 'paths': [{ 'alpn': ['h1'] }] }", "alpn: this value is invalid")]
    [TestCase("'log': {}", "'nexaloak': { 'paths': [{ 'title': '${reality}' }] }", "paths[0].title")]
    public void A_mistake_is_named(string top, string inbound, string expected) =>
        Assert.That(() => Parse(top, inbound), Throws.TypeOf<OperatorException>().With.Message.Contains(expected));

    [TestCase("")]
    [TestCase("geosite:ir")]
    [TestCase("a.example,REJECT")]
    [TestCase("10.1")]
    [TestCase("10.0.0.0/33")]
    [TestCase("https://a.example/")]
    public void A_direct_entry_is_a_domain_or_a_network(string entry) =>
        Assert.That(
            () => Parse($"'nexaloak': {{ 'direct': ['.ir', '{entry}'] }}", ""),
            Throws.TypeOf<OperatorException>().With.Message.Contains("$.nexaloak.direct[1]: this value is invalid")
        );

    [TestCase("'log': {}", false)]
    [TestCase("'nexaloak': { 'failover': 'economical' }", false)]
    [TestCase("'nexaloak': { 'failover': 'fast' }", true)]
    public void Fast_failover_is_an_option(string top, bool isFast) =>
        Assert.That(FleetOptions.FailoverOf(Parse(top, "")), Is.EqualTo(isFast ? FailoverMode.Fast : FailoverMode.Economical));

    [Test]
    public void The_direct_list_has_a_limit() =>
        Assert.That(
            () => Parse($"'nexaloak': {{ 'direct': [{string.Join(',', Enumerable.Repeat("'a'", DirectSites.MaxCount + 1))}] }}", ""),
            Throws.TypeOf<OperatorException>().With.Message.Contains("at most")
        );

    [Test]
    public void The_direct_list_is_normalized()
    {
        DirectSites direct = DirectSites.In(
            Parse(
                "'NexaLoak': { 'Direct': ['.ir', '*.IR', 'Bank.example.', '.рф', '203.0.113.0/24', '198.51.100.1', '2001:db8::/32'] }",
                ""
            )
        );

        Assert.That(direct.Domains, Is.EqualTo(["ir", "bank.example", "xn--p1ai"]));
        Assert.That(direct.Networks, Is.EqualTo(["203.0.113.0/24", "198.51.100.1/32", "2001:db8::/32"]));
    }

    [Test]
    public void The_engine_gets_neither_our_keys_nor_aliases()
    {
        JsonObject root = Parse(
            "'NEXALOAK': { 'site': { 'port': 2053 } }",
            "'protocol': 'vless', 'nexaloak': { 'public': { 'address': '${node}.example.com', 'port': '${port}' }, 'reserve': true }, "
                + "'settings': { 'Users': [{ 'id': '${user}' }], 'flow': 'f' }, "
                + "'streamSettings': { 'network': 'ws', 'METHOD': 'raw', 'rawSettings': {} }"
        );

        FleetOptions.Remove(root);

        Assert.That(
            root.ToJsonString().Replace('"', '\''),
            Is.EqualTo(
                "{'inbounds':[{'protocol':'vless','settings':{'clients':[{'id':'${user}','flow':'f'}]},"
                    + "'streamSettings':{'network':'raw','tcpSettings':{}}}]}"
            )
        );
    }

    private static JsonObject Parse(string top, string inbound) =>
        OperatorDocument.Parse($"{{ {top}, 'inbounds': [{{ {inbound} }}] }}".Replace('\'', '"'), "the config").ToJson();
}
