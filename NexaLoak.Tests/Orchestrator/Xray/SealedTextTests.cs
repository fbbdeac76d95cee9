using System.Text.Json.Nodes;
using NexaLoak.Orchestrator;
using NexaLoak.Orchestrator.Fleet.Vpn;
using NexaLoak.Orchestrator.Xray.Config;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Xray;

/// <summary>Which values leave a config's text, and where they can return.</summary>
public sealed class SealedTextTests
{
    private const string Inbound = """ "inbounds": [{ "port": 443, "protocol": "vless" }] """;
    private const string Secret = "a+/\"é SECRET=";

    [TestCase("""{ "secretKey": VALUE }""")]
    [TestCase("""{ "SECRETKEY": /* комментарий */ VALUE, }""")]
    [TestCase("""{ "peers": [{ "preSharedKey": VALUE }] }""")]
    [TestCase("""{ "vnext": [{ "users": [{ "id": VALUE }] }] }""")]
    [TestCase("""{ "servers": [{ "password": VALUE }, { "users": [{ "pass": VALUE }] }] }""")]
    [TestCase("""{ "certificates": [{ "key": ["-----BEGIN PRIVATE KEY-----", VALUE] }] }""")]
    public void A_private_value_leaves_the_text_and_returns_unchanged(string settings)
    {
        string config = Config(settings);
        var text = new SealedText($"# 备注\n{config}");
        var parsed = OperatorDocument.ParseNew(text.Text, "test");
        string stored = ValueBundle.Write(text.Resolve(parsed, _ => null));

        Assert.That(text.Text, Does.StartWith("# 备注\n").And.Not.Contain(" SECRET"));
        Assert.That(new SealedText(text.Text).Text, Is.EqualTo(text.Text));
        JsonNode original = JsonNode.Parse(config, documentOptions: OperatorDocument.Syntax)!;
        Assert.That(parsed.With(ValueBundle.Read(stored)).ToJson().ToJsonString(), Is.EqualTo(original.ToJsonString()));
    }

    [TestCase("secretKey", "path")]
    [TestCase("secretKey", "password")]
    [TestCase("${sealed", "x${sealed")]
    [TestCase("sealed:", "sealed:0")]
    public void A_placeholder_that_was_moved_or_changed_is_refused(string part, string replacement)
    {
        var first = new SealedText(Config("""{ "secretKey": VALUE }"""));
        Dictionary<string, string> values = first.Resolve(OperatorDocument.Parse(first.Text, "test"), _ => null);
        var moved = new SealedText(first.Text.Replace(part, replacement, StringComparison.Ordinal));

        Assert.That(
            () => moved.Resolve(OperatorDocument.ParseNew(moved.Text, "test"), values.GetValueOrDefault),
            Throws.TypeOf<OperatorException>().With.Message.Not.Contains("SECRET")
        );
    }

    private static string Config(string settings) =>
        $$"""{ {{Inbound}}, "outbounds": [{ "protocol": "wireguard", "settings": {{settings}} }] }""".Replace(
            "VALUE",
            JsonValue.Create(Secret).ToJsonString(),
            StringComparison.Ordinal
        );
}
