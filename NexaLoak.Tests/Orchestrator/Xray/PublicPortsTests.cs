using NexaLoak.Orchestrator.Xray.Config;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Xray;

[Parallelizable(ParallelScope.All)]
public sealed class PublicPortsTests
{
    [TestCase("vless", """ "port": "${port}", "listen": "${address}" """, "tcp 443")]
    [TestCase("vmess", """ "port": "8443,1000-2000" """, "tcp 1000-2000;tcp 8443")]
    [TestCase("vmess", """ "port": 53, "streamSettings": { "network": "kcp" } """, "udp 53")]
    [TestCase(
        "vless",
        """ "port": 443, "streamSettings": { "method": "xhttp", "security": "tls", "tlsSettings": { "alpn": ["h3"] } } """,
        "udp 443"
    )]
    [TestCase("shadowsocks", """ "port": 8388, "settings": { "network": "tcp,udp" } """, "tcp 8388;udp 8388")]
    [TestCase("vless", """ "port": 8080, "listen": "127.0.0.1" """, "")]
    [TestCase("vless", """ "port": 8080, "listen": "${folder}/inner.sock" """, "")]
    [TestCase("socks", """ "port": 1080 """, "")]
    [TestCase("dokodemo-door", """ "port": 10085 """, "")]
    public void Of_an_inbound(string protocol, string fields, string ports) =>
        Assert.That(
            Of($$"""{ "inbounds": [{ "protocol": "{{protocol}}", {{fields}} }], "outbounds": [{ "protocol": "freedom" }] }"""),
            Is.EqualTo(ports)
        );

    [Test]
    public void Of_the_site() =>
        Assert.That(
            Of(
                """
                {
                  "nexaloak": { "site": { "port": 2053 } },
                  "inbounds": [{ "protocol": "vless", "port": 443 }], "outbounds": [{ "protocol": "freedom" }]
                }
                """
            ),
            Is.EqualTo("tcp 443;tcp 2053")
        );

    private static string Of(string document) =>
        PortRange.Write(PublicPorts.Of(OperatorDocument.Parse(document, "test"), 443, "203.0.113.1")).TrimEnd().Replace('\n', ';');
}
