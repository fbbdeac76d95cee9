using System.Text;
using NexaLoak.Orchestrator.Api.Pipeline;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Api;

/// <summary>What v2 does with input that is wrong, and how it pages.</summary>
[Platform("Linux")]
[Parallelizable]
[Slow]
public sealed class RequestValidationTests
{
    private EmbeddedFleet _fleet = null!;

    private ApiClient Api => _fleet.Connect();

    [OneTimeSetUp]
    public async Task StartAsync() => _fleet = await EmbeddedFleet.StartAsync();

    [OneTimeTearDown]
    public async Task StopAsync() => await _fleet.DisposeAsync();

    [TestCase("""{ "name": "a", "quota": 5 }""", "400 unknown_field", "quotaBytes")]
    [TestCase("""{ "name": "a", "QuotaBytes": 5 }""", "400 unknown_field", "QuotaBytes")]
    [TestCase("""{ "name": "a", "nullFields": [] }""", "400 unknown_field", "nullFields")]
    [TestCase("""{ "name": "a", "dryRun": false }""", "400 unknown_field", "dryRun")]
    [TestCase("""{ "name": "a", "quotaBytes": "5" }""", "400 invalid_request", "quotaBytes")]
    [TestCase("""{ "name": "a", "quotaBytes": -1 }""", "400 invalid_request", "quotaBytes")]
    [TestCase("""{ "name": "a", "quotaBytes": 1e40 }""", "400 invalid_request", "quotaBytes")]
    [TestCase("""{ "name": "a", "holdSeconds": 1e400 }""", "400 invalid_request", "holdSeconds")]
    [TestCase("""{ "name": "a", "expiresAt": 1900000000 }""", "400 invalid_request", "ISO 8601")]
    [TestCase("""{ "name": "a", "expiresAt": "2030-01-31T00:00:00" }""", "400 invalid_request", "offset")]
    [TestCase("""{ "name": "a", "expiresAt": "1970-01-01T00:00:00Z" }""", "400 invalid_request", "expiresAt")]
    [TestCase("""{ "name": "a", "groups": [null] }""", "400 invalid_request", "groups")]
    [TestCase("""{ "name": "a", "groups": "vip" }""", "400 invalid_request", "array")]
    [TestCase("""{ "name": "a", "name": "b" }""", "400 invalid_request", "JSON")]
    [TestCase("""{ "name": "\ud800" }""", "400 invalid_request", "JSON")]
    [TestCase("""{ "name": null }""", "400 invalid_request", "required")]
    [TestCase("""{ "name": "a" """, "400 invalid_request", "JSON")]
    [TestCase("""{ "name": ".." }""", "400 invalid_request", "URL")]
    [TestCase("[]", "400 invalid_request", "object")]
    [TestCase("null", "400 invalid_request", "object")]
    [TestCase("", "400 invalid_request", "required")]
    public async Task A_wrong_body_is_refused_with_its_cause(string body, string outcome, string cause)
    {
        ApiReply reply = await Api.V2Async("POST", "users", body);

        Assert.That(reply.Outcome, Is.EqualTo(outcome));
        Assert.That((string?)reply.Json["detail"], Does.Contain(cause));
        Assert.That(_fleet.State.Users.Users, Does.Not.ContainKey("a"));
    }

    [TestCase("GET", "users?page=2", "400 unknown_field")]
    [TestCase("GET", "users?limit=0", "400 invalid_request")]
    [TestCase("GET", "users?limit=1001", "400 invalid_request")]
    [TestCase("GET", "users?limit=x", "400 invalid_request")]
    [TestCase("GET", "users?limit=1&limit=2", "400 invalid_request")]
    [TestCase("GET", "users?cursor=x", "400 invalid_request")]
    [TestCase("GET", "users?state=on", "400 invalid_request")]
    [TestCase("POST", "users?name=a", "400 invalid_request")]
    [TestCase("DELETE", "users/a?dryRun=ture", "400 invalid_request")]
    [TestCase("GET", "users/", "404 not_found")]
    [TestCase("GET", "nothing", "404 not_found")]
    [TestCase("PUT", "users", "405 method_not_allowed")]
    public async Task A_wrong_URL_gets_problem_details(string method, string path, string outcome) =>
        Assert.That((await Api.V2Async(method, path)).Outcome, Is.EqualTo(outcome));

    [Test]
    public async Task Every_operation_refuses_an_unknown_field_and_an_unknown_parameter()
    {
        foreach (ApiOperation operation in _fleet.Operations)
        {
            string path = string.Join('/', operation.Route.Path.Split('/').Skip(1).Select(part => part[0] == '{' ? "1" : part));
            Assert.That((await Api.V2Async(operation.Route.Method, $"{path}?surplus=1")).Outcome, Is.EqualTo("400 unknown_field"), path);
            if (operation.MaxUploadBytes is null)
            {
                Assert.That(
                    (await Api.V2Async(operation.Route.Method, path, """{"surplus":1}""")).Outcome,
                    Is.EqualTo("400 unknown_field"),
                    path
                );
            }
        }
    }

    [Test]
    public async Task A_body_must_be_UTF_8_and_within_the_limit()
    {
        byte[] withMark = [.. Encoding.UTF8.Preamble, .. """{ "name": "märz" }"""u8];

        Assert.That((await Api.SendAsync("POST", "api/v2/users?dryRun=true", withMark)).Outcome, Is.EqualTo("201"));
        Assert.That(
            (await Api.SendAsync("POST", "api/v2/users", Encoding.Latin1.GetBytes("""{ "name": "märz" }"""))).Status,
            Is.EqualTo(400)
        );
        Assert.That((await Api.SendAsync("POST", "api/v2/users", new byte[(8 << 20) + 1])).Outcome, Is.EqualTo("413 request_too_large"));
    }

    [Test]
    public async Task Pages_miss_no_item_when_earlier_ones_are_removed()
    {
        string[] names = ["B", "c", "d/1", "e?", "я"];
        await Task.WhenAll(names.Select(name => Api.V2Async("POST", "users", $$"""{ "name": "{{name}}" }""")));
        List<string> seen = [];
        for (string? cursor = ""; cursor is not null; )
        {
            ApiReply page = await Api.V2Async("GET", $"users?limit=2&cursor={cursor}");
            seen.AddRange(page.Json["items"]!.AsArray().Select(user => (string)user!["name"]!));
            Assert.That((await Api.V2Async("DELETE", $"users/{Uri.EscapeDataString(seen[^1])}")).Status, Is.EqualTo(200));
            cursor = (string?)page.Json["nextCursor"];
        }

        Assert.That(seen, Is.EqualTo(names));
    }
}
