using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Xray.Config;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Xray;

/// <summary>The warning about a VPN config that fails every health check.</summary>
public sealed class InboundPortsTests
{
    [TestCase("443", false)]
    [TestCase("\"80, 400-500\"", false)]
    [TestCase("8443", true)]
    [TestCase("null", true)]
    [TestCase("""443, "streamSettings": { "network": "kcp" }""", true)]
    [TestCase("""443, "streamSettings": { "network": "xhttp", "security": "tls", "tlsSettings": { "alpn": ["h3"] } }""", true)]
    public void It_appears_when_no_inbound_has_the_port(string port, bool warns)
    {
        JsonObject root = JsonNode.Parse($$"""{ "inbounds": [{ "port": 1 }, { "port": {{port}} }] }""")!.AsObject();

        Assert.That(InboundPorts.WarnUnlessServed(root, 443), warns ? Does.Contain("no inbound listens on TCP port 443") : Is.Empty);
    }
}
