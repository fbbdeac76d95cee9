using NexaLoak.Orchestrator.Xray.Config;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Xray;

/// <summary>Operators pass these IDs to commands, and check results carry them, so they never change.</summary>
[Parallelizable(ParallelScope.All)]
public sealed class PathIdTests
{
    private const string Everything = """
        "address": "cdn.example.com", "port": 8443, "security": "tls", "serverName": "a.example.com", "host": "b.example.com",
        "path": "/ws", "alpn": ["h2", "http/1.1"], "fingerprint": "safari", "fragment": "100-200,10-20", "title": "Köln", "reserve": true
        """;

    [TestCase("", "bbd2ad2d")]
    [TestCase(""" "serverName": "www.example.org", "reserve": true """, "7289293d")]
    [TestCase(""" "fragment": "1,9999,1-3" """, "53abf1f8")]
    [TestCase(Everything, "424aa7b3")]
    public void A_path_keeps_its_released_ID_in_any_position(string settings, string id)
    {
        string config = $$"""{ "inbounds": [{ "tag": "vision", "nexaloak": { "paths": [{ {{settings}} }, { {{settings}} }] } }] }""";
        ClientPath[] paths = ClientPath.Of(OperatorDocument.Parse(config, "test").ToJson().Inbounds.Single());

        Assert.That(paths.Select(path => path.ToId()), Is.EqualTo([id, id]));
    }
}
