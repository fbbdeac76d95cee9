using System.Text;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Fleet;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Api;

/// <summary>Requests with an Idempotency-Key, on a fleet of three voters.</summary>
[Platform("Linux")]
[Parallelizable]
[Slow]
public sealed class IdempotencyTests
{
    private const string Rotation = """{ "graceDays": 0 }""";

    private EmbeddedFleet _fleet = null!;
    private ApiClient[] _voters = [];

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        _fleet = await EmbeddedFleet.StartAsync(voters: 3);
        _voters = [_fleet.Connect(0), _fleet.Connect(1), _fleet.Connect(2)];
    }

    [OneTimeTearDown]
    public async Task StopAsync() => await _fleet.DisposeAsync();

    [Test]
    public async Task Concurrent_copies_at_all_voters_make_one_change_and_get_one_result()
    {
        foreach (
            (string method, string path, string? body) in new[]
            {
                ("POST", "users", """{ "name": "anna" }"""),
                ("POST", "users/anna/rotate-links", Rotation),
                ("DELETE", "users/anna", null),
            }
        )
        {
            ApiReply[] replies = await Task.WhenAll(
                Enumerable.Range(0, 9).Select(copy => _voters[copy % 3].V2Async(method, path, body, path))
            );

            Assert.That(replies[0].Status, Is.LessThan(300), replies[0].Body);
            Assert.That(replies.Select(reply => reply.ToString()), Is.All.EqualTo(replies[0].ToString()));
            Assert.That(replies.Count(reply => !reply.Headers.ContainsKey(IdempotentReplay.Header)), Is.EqualTo(1), path);
        }
    }

    [Test]
    [Long]
    public async Task The_first_result_outlasts_the_audit_log_and_a_restart()
    {
        await _voters[0].V2Async("POST", "users", """{ "name": "bert" }""");
        ApiReply first = await _voters[0].V2Async("POST", "users/bert/rotate-links", Rotation, "rotation");
        await Parallel.ForAsync(0, FleetLimits.AuditEntries + 1, new ParallelOptions { MaxDegreeOfParallelism = 32 }, async (number, _) =>
            await _voters[number % 3].V2Async("PATCH", "users/bert", $$"""{ "note": "{{number}}" }""")
        );
        await _fleet.StopNodeAsync(2);
        await _fleet.StartNodeAsync(2);
        await Eventually.HoldsAsync(
            async () => (await _voters[2].V2Async("GET", "users")).Status == 200,
            "the voter knows the token again"
        );

        Assert.That((await _voters[2].V2Async("POST", "users/bert/rotate-links", Rotation, "rotation")).Body, Is.EqualTo(first.Body));
        Assert.That(
            _fleet.State.Access.Audit.Select(entry => entry.Action),
            Has.Some.StartWith("createToken (name=test").And.None.StartWith("rotate")
        );
    }

    [Test]
    public async Task A_key_belongs_to_one_caller_and_one_request()
    {
        ApiClient other = _fleet.Connect(token: await _fleet.CreateTokenAsync("shop", "users"));

        Assert.That((await _voters[0].V2Async("POST", "users", """{ "name": "carl" }""", "1")).Outcome, Is.EqualTo("201"));
        Assert.That((await _voters[1].V2Async("POST", "users", """{"name":"carl"}""", "1")).Outcome, Is.EqualTo("201"));
        Assert.That(
            (await _voters[1].V2Async("POST", "users", """{"name":"dora"}""", "1")).Outcome,
            Is.EqualTo("409 idempotency_key_reused")
        );
        Assert.That((await other.V2Async("POST", "users", """{ "name": "carl" }""", "1")).Outcome, Is.EqualTo("409 already_exists"));
        Assert.That((await other.V2Async("POST", "users", """{ "name": "dora" }""", "1")).Outcome, Is.EqualTo("201"));
    }

    [Test]
    public async Task In_v1_a_key_may_serve_several_requests_and_a_repeated_removal_succeeds()
    {
        foreach (string path in (string[])["users/add?name=emil", "users/remove?name=emil"])
        {
            ApiReply first = await _voters[0].SendAsync("POST", $"api/v1/{path}", key: "same");
            ApiReply second = await _voters[1].SendAsync("POST", $"api/v1/{path}", key: "same");

            Assert.That((first.Status, second.Status, second.Body), Is.EqualTo((200, 200, first.Body)));
        }
    }

    [Test]
    public async Task Records_hold_neither_credentials_nor_keys()
    {
        string uuid = (string)(await _voters[0].V2Async("POST", "users", """{ "name": "fritz" }""", "private-key")).Json["uuid"]!;
        string token = (string)(await _voters[0].SendAsync("POST", "api/v1/tokens/once", key: "private-key")).Json["message"]!;
        await _voters[0].V2Async("DELETE", "users/fritz");

        Assert.That((await _voters[1].SendAsync("POST", "api/v1/tokens/once", key: "private-key")).Status, Is.EqualTo(409));
        Assert.That(
            Encoding.UTF8.GetString(_fleet.Snapshot),
            Does.Contain("fritz").And.Not.Contain(uuid).And.Not.Contain(token).And.Not.Contain("private-key")
        );
    }

    [Test]
    public async Task A_read_at_any_voter_sees_the_last_write()
    {
        await _voters[0].V2Async("POST", "users", """{ "name": "gina" }""");
        for (int number = 0; number < 30; number++)
        {
            await _voters[number % 3].V2Async("PATCH", "users/gina", $$"""{ "note": "{{number}}" }""");
            ApiReply read = await _voters[(number + 1) % 3].V2Async("GET", "users/gina");
            Assert.That((string?)read.Json["note"] == $"{number}" || read.Headers.ContainsKey(RequestPipeline.StaleHeader), read.Body);
        }
    }
}
