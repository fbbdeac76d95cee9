using System.Text;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator;
using NexaLoak.Orchestrator.Features.Vpn.Documents;
using NexaLoak.Orchestrator.Xray.Config;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Xray;

/// <summary>Documents as people write and save them.</summary>
[Parallelizable(ParallelScope.All)]
public sealed class OperatorDocumentTests
{
    private const string Good = """
        # The fleet's services.
        {
          "inbounds": [{ /* users */ "tag": "пользователи # 1", "port": "${port}", "protocol": "vless", }], // all of them
          "note": "${address}:${port} // \" # ${node}"
        }
        """;

    [TestCaseSource(nameof(Encodings))]
    public void Any_editor_can_save_it(Encoding encoding, bool hasMark, string lineEnd)
    {
        string file = Path.GetTempFileName();
        try
        {
            byte[] text = encoding.GetBytes(Good.ReplaceLineEndings(lineEnd));
            File.WriteAllBytes(file, hasMark ? [.. encoding.GetPreamble(), .. text] : text);

            string read = DocumentFile.Read(file);

            Assert.That(read, Is.EqualTo(Good));
            Assert.That((string)OperatorDocument.Parse(read, file).ToJson()["INBOUNDS"]![0]!["tag"]!, Is.EqualTo("пользователи # 1"));
        }
        finally
        {
            File.Delete(file);
        }
    }

    [Test]
    public void Letters_of_an_old_encoding_are_named_with_their_line()
    {
        string file = Path.GetTempFileName();
        File.WriteAllBytes(file, [.. "{\n// "u8, 0xCF, 0xF0, .. "\n}"u8]);

        Assert.That(() => DocumentFile.Read(file), Throws.TypeOf<OperatorException>().With.Message.EqualTo(
            $"{file}: line 2 is not valid UTF-8. Save the file as UTF-8."));
        File.Delete(file);
    }

    [TestCase("", "file line 1: the file is empty.")]
    [TestCase("inbounds:\n  - port: 443", "this is not JSON; YAML and TOML are not supported.")]
    [TestCase("[inbounds]\nport = 443", "YAML and TOML are not supported.")]
    [TestCase("# Xray\ninbounds:\n  - port: 443", "YAML and TOML are not supported.")]
    [TestCase("{ \"inbounds\": [\n{ \"port\" 443 }] }", "file line 2: the text is not JSON: ")]
    [TestCase("[]", "an object is expected.")]
    [TestCase("{}", "there are no inbounds")]
    [TestCase("""{ "inbounds": {} }""", "$.inbounds: a list of objects is expected.")]
    [TestCase("""{ "inbounds": [{}], "outboundDetour": [] }""", "Move its content to the list outbounds.")]
    [TestCase("""{ "inbounds": [{ "port": 1, "Port": 2 }] }""", "$.inbounds[0].Port: this key appears twice.")]
    [TestCase("""{ "inbounds": [{ "tag": "nexaloak-x" }] }""",
        "$.inbounds[0].tag: tags that begin with nexaloak- are reserved for nexaloak.")]
    [TestCase("""{ "inbounds": [{}], "routing": { "rules": [{ "inboundTag": ["a", "NexaLoak-open-0"] }] } }""", "tags that begin with nexaloak-")]
    [TestCase("""{ "inbounds": [{ "listen": "${adress}" }] }""", "'${adress}' is not known. Use ${node}")]
    [TestCase("""{ "inbounds": [{ "listen": "${file:../x}" }] }""", "'${file:../x}' is not known.")]
    public void What_can_not_be_used_is_said_in_one_line(string text, string part) =>
        Assert.That(Refusal(text), Does.Contain(part).And.Not.Contain("\n"));

    [TestCase("""{ "privateKey": "WAR1hjz" }""", "so that it can be sealed")]
    [TestCase("""{ "PrivateKey": "x${file:reality.key}" }""", "so that it can be sealed")]
    [TestCase("""{ "secretKey": "WAR1hjz" }""", "so that it can be sealed")]
    [TestCase("""{ "decryption": "mlkem768x25519plus.native.600s.abc" }""", "so that it can be sealed")]
    [TestCase("""{ "certificates": [{ "key": ["MIIE"] }] }""", "so that it can be sealed")]
    [TestCase("""{ "certificates": [{ "key": ["-----BEGIN RSA PRIVATE KEY-----"] }] }""", "so that it can be sealed")]
    [TestCase("{} /* -----BEGIN PRIVATE KEY----- */", "none in a comment")]
    public void A_stored_config_has_no_unsealed_private_key(string settings, string remedy) =>
        Assert.That(Refusal($$"""{ "inbounds": [{ "settings": {{settings}} }] }"""), Does.Contain(remedy));

    [TestCase("""{ "privateKey": "${file:reality.key}", "publicKey": "WAR1hjz", "decryption": "none" }""")]
    [TestCase("""{ "certificates": [{ "certificateFile": "a", "keyFile": "${folder}/b", "key": ["${file:tls/site.key}"] }], "headers": { "key": "x" } }""")]
    public void Names_of_their_files_are_taken(string settings) =>
        Assert.That(() => OperatorDocument.Parse($$"""{ "inbounds": [{ "settings": {{settings}} }] }""", "file"), Throws.Nothing);

    [Test]
    public void Placeholders_get_the_servers_values()
    {
        JsonObject root = OperatorDocument.Parse(Good, "file").ToJson();

        Placeholders.Fill(root, name => name == "port" ? "443" : $"<{name}>");

        Assert.That((int)root["inbounds"]![0]!["port"]!, Is.EqualTo(443));
        Assert.That((string)root["note"]!, Is.EqualTo("<address>:443 // \" # <node>"));
    }

    [Test]
    public void What_an_engine_says_of_a_private_key_does_not_quote_it() => Assert.That(
        PrivateValues.Hide("invalid \"privateKey\": WAR1hjz of alice", """{ "users": [{ "email": "alice", "PRIVATEKEY": ["WAR1hjz"] }] }"""),
        Is.EqualTo("invalid \"privateKey\": … of alice"));

    [Test]
    public void A_configuration_is_shown_without_its_secrets() => Assert.That(
        JsonNode.Parse(PrivateValues.Strip("""{ "id": "alice", "privateKey": "WAR1hjz", "key": ["MIIE", "x"], "decryption": "none", "port": 1, } # by hand"""))!.ToJsonString(),
        Is.EqualTo(JsonNode.Parse("""{ "id": "alice", "privateKey": "…", "key": ["…", "…"], "decryption": "none", "port": 1 }""")!.ToJsonString()));

    private static IEnumerable<TestCaseData> Encodings() =>
        from encoding in (Encoding[])[new UTF8Encoding(true), new UnicodeEncoding(false, true), new UnicodeEncoding(true, true)]
        from hasMark in (bool[])[true, false]
        from lineEnd in (string[])["\n", "\r\n", "\r"]
        select new TestCaseData(encoding, hasMark, lineEnd);

    private static string Refusal(string text) => Assert.Throws<OperatorException>(() => OperatorDocument.Parse(text, "file"))!.Message;
}
