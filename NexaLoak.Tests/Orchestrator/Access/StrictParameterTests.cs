using System.Net;
using System.Text.Json.Nodes;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Access;

/// <summary>The API does not acknowledge a change whose parameters it would ignore.</summary>
[Parallelizable]
[Slow]
public sealed class StrictParameterTests
{
    [Test]
    public async Task A_misspelled_or_misplaced_parameter_is_refused_by_name()
    {
        await using ApiNode node = await ApiNode.StartAsync();
        await node.CallAsync("POST", "users/add?name=anna&quota=5", new StringContent("{}"));
        (string Path, string Body, string Name)[] mistakes =
        [
            ("users/add?name=bob&qouta=5", "", "qouta"), ("users/add?name=bob", """{ "quota": 5 }""", "quota"),
            ("users/edit?name=anna", "off=true", "off"), ("countries/de?max=3", "", "max"),
        ];

        foreach ((string path, string body, string name) in mistakes)
        {
            (HttpStatusCode status, string answer) = await node.SendAsync("POST", path, new StringContent(body));
            Assert.That(status, Is.EqualTo(HttpStatusCode.BadRequest), path);
            Assert.That(answer, Does.Contain(name).And.Contain("nothing was done"));
        }

        JsonNode user = (await node.CallAsync("GET", "users")).AsArray().Single()!;
        Assert.That($"{user["name"]} {user["state"]} {user["quotaBytes"]}", Is.EqualTo("anna on 5"));
    }
}
