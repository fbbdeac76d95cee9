using System.Net;
using System.Text.Json.Nodes;
using NexaLoak.Tests.Orchestrator.Api;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Access;

/// <summary>API v1 refuses ignored input that would leave a limit unset, and names other ignored input.</summary>
[Parallelizable]
[Long]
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
            ("users/add?name=bob&data_limit=5", "", "data_limit"), ("users/add?name=bob&days=30", "", "days"),
            ("users/edit?name=anna&quotaBytes=9", "", "quotaBytes"), ("users/edit?name=anna&mostDevices=2", "", "mostDevices"),
            ("users/add?name=bob&quota=", "", "quota"),
            ("users/add?name=bob", "{expire:5}", "expire"), ("tokens/bot?expires=30", "", "expires"), ("join-token?ttl=5", "", "ttl"),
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

    [Test]
    public async Task Other_ignored_input_is_named_in_a_warning()
    {
        await using EmbeddedFleet fleet = await EmbeddedFleet.StartAsync();
        ApiClient api = fleet.Connect();

        ApiReply added = await api.SendAsync(
            "POST", "api/v1/users/add?name=anna&QUOTA=5&quotaGb=1&%22%0A%D1%8F=1", """{"note":"x"}"""u8.ToArray());
        ApiReply listed = await api.SendAsync("GET", "api/v1/users?limit=1");

        Assert.That((added.Status, (int?)added.Json["quotaBytes"]), Is.EqualTo((200, 5)));
        Assert.That(added.Headers["Warning"], Is.EqualTo("299 nexaloak \"Ignored input: quotaGb, %22%20%D1%8F, note\""));
        Assert.That((listed.Status, listed.Headers["Warning"]), Is.EqualTo((200, "299 nexaloak \"Ignored input: limit\"")));
        Assert.That((await api.SendAsync("GET", "api/v1/users?json=true")).Headers, Does.Not.ContainKey("Warning"));
        Assert.That((await api.SendAsync("POST", "api/v1/users/edit?name=anna&expires=1900000000")).Body, Does.Contain("not in seconds"));
    }
}
