using System.Net;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using NexaLoak.Orchestrator;
using NexaLoak.Orchestrator.Api.Operator;
using NexaLoak.Tests.Orchestrator.Vpn;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Access;

/// <summary>A dry run changes nothing on a real node. Every change that a request makes is in the audit log.</summary>
[Platform("Linux")]
[Parallelizable]
[Long]
public sealed partial class DryRunTests
{
    private const string Previewing = "servers/n1/drain";
    private const string Refusing = "/api/nodes/n1/restart";
    private const string Refusal = "has no dry run";

    // These need a document, a second server or an existing item, and say so. OperationTourTests runs them with valid input.
    private static readonly string[] MayConflict =
    [
        "alerts", "alerts/test", "certificate", "clouds", "clouds/delete", "clouds/forget", "clouds/keep", "confirm", "dns/cdn",
        "dns/retire", "engine", "log-in", "mesh/guests", "mesh/guests/{name}", "mesh/guests/{name}/gate", "mesh/manage", "mesh/messages",
        "mesh/table", "observers", "probes/{name}", "relays/disconnect", "relays/wish", "secrets/{name}", "servers/{name}/remove",
        "servers/{name}/speed", "snapshot/schedule", "tokens/{name}", "upgrade/finish", "users/import", "vpn/rollout/force",
        "engine/file",
        "vpn/key", "vpn/presets/{name}", "webhooks/{name}",
    ];

    private ApiNode _node = null!;
    private string _audit = "";

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        _node = await ApiNode.StartAsync();
        await _node.CallAsync("POST", "users/add?name=anna");
        await _node.CallAsync("POST", "countries/de");
        await _node.CallAsync("POST", "announcements?text=hello");
        string clouds = Path.Combine(_node.Files.Root, "clouds.json");
        await File.WriteAllTextAsync(Path.Combine(_node.Files.Root, "cloud.sh"), """cat >/dev/null; echo '{"servers":[]}'""");
        await File.WriteAllTextAsync(clouds, """
            { "limits": { "servers": 5, "monthly": 50 }, "clouds": [{ "name": "a", "exec": "cloud.sh", "regions": ["x"], "monthly": 5 }] }
            """);
        Assert.That((await _node.RunAsync("clouds", clouds)).Errors, Is.Empty);
    }

    [OneTimeTearDown]
    public async Task StopAsync() => await _node.DisposeAsync();

    [SetUp]
    public async Task RememberAuditAsync() => _audit = await ReadAuditAsync();

    [Test]
    public async Task Every_route_that_can_write_previews_or_refuses()
    {
        JsonNode paths = (await _node.CallAsync("GET", "openapi.json"))["paths"]!;
        ApiRoute[] routes = Array.FindAll(
            await ApiRoute.ListAsync(), route => route.CanWrite && !route.Path.StartsWith("/api/v2/", StringComparison.Ordinal));
        Assert.That(routes, Has.Length.GreaterThan(70));
        var wrong = new List<string>();
        foreach (ApiRoute route in routes)
        {
            bool previews = paths[route.Path]?[route.Method.ToLowerInvariant()]?["parameters"] is JsonArray parameters
                && parameters.Any(parameter => (string?)parameter!["name"] is "dryRun" or "DryRun");
            using var content = new StringContent(route.Path == "/api/v1/vpn" ? V2Ray.Document().ToString() : "");
            (HttpStatusCode status, string body) = await _node.SendAsync(route.Method, UrlFor(route), content);
            bool isRight = previews
                ? status == HttpStatusCode.OK || ((int)status is 401 or 409 && MayConflict.Contains(route.Path["/api/v1/".Length..]))
                : status == HttpStatusCode.BadRequest && body.Contains(Refusal, StringComparison.Ordinal);
            wrong.AddRange(isRight ? [] : [$"{route}: {status} {body}"]);
            Assert.That(await ReadAuditAsync(), Is.EqualTo(_audit), route.ToString());
        }

        Assert.That(wrong, Is.Empty, string.Join('\n', wrong));
    }

    [Test]
    public Task Every_spelling_counts([Values(
        "dryRun=true", "dryRun=True", "DRYRUN=1", "dryRun=yes", "dryRun=", "dryRun", "dry_run=true", "dry-run", "dryRun=true&dryRun=1")]
        string query) => AssertDryAsync(path => _node.SendAsync("POST", $"{path}?{query}"));

    [Test]
    public Task A_flag_in_the_body_counts([Values("a=b&dry_run=1", """{ "dryRun": true }""")] string body, [Values] bool chunked) =>
        AssertDryAsync(path => _node.SendAsync("POST", path, new StringContent(body), chunked ? [("Transfer-Encoding", "chunked")] : []));

    [Test]
    public Task A_flag_in_a_multipart_form_counts() =>
        AssertDryAsync(path => _node.SendAsync("POST", path, new MultipartFormDataContent { { new StringContent("true"), "dryRun" } }));

    [Test]
    public Task A_flag_in_a_header_counts([Values("X-Dry-Run", "Nexaloak-Dry-Run")] string header) =>
        AssertDryAsync(path => _node.SendAsync("POST", path, null, (header, "true")));

    [TestCase("dryRun=ture", "")]
    [TestCase("dryRun=false&dryRun=true", "")]
    [TestCase("dryRun=false", "dry_run=true")]
    [TestCase("", "{dryRun:true}")]
    public async Task An_unclear_value_is_refused(string query, string content)
    {
        (HttpStatusCode status, string body) = await _node.SendAsync("POST", $"{Previewing}?{query}", new StringContent(content));

        Assert.That(status, Is.EqualTo(HttpStatusCode.BadRequest));
        Assert.That(body, Does.Contain("unclear"));
        Assert.That(await ReadAuditAsync(), Is.EqualTo(_audit));
    }

    [TestCase("tokens/real?dryRun=false")]
    [TestCase("alerts/mute?minutes=1&dry_run=0")]
    public async Task A_false_flag_lets_the_change_through(string path)
    {
        await _node.CallAsync("POST", path);
        Assert.That(await ReadAuditAsync(), Is.Not.EqualTo(_audit));
    }

    [Test]
    public async Task A_route_receives_the_whole_body_after_the_guard_has_read_it([Values(0, 100_000)] int padding)
    {
        using var content = new StringContent($$"""{ {{new string(' ', padding)}} "strategy": "random" }""");
        JsonNode response = await _node.CallAsync("POST", "/api/load-balancer/strategy", content, ("Transfer-Encoding", "chunked"));
        Assert.That((string?)response["strategy"], Is.EqualTo("random"));
    }

    [TestCase("tokens/other")]
    [TestCase("/operator/v1/tokens/other")]
    public async Task The_operator_socket_is_guarded_too(string path)
    {
        using var client = new OperatorClient(_node.Files.Data);

        Assert.That(await client.PostAsync($"{path}?dryRun=true", "", CancellationToken.None), Does.Not.Contain("nexaloak_"));
        Assert.That(await ReadAuditAsync(), Is.EqualTo(_audit));
        await Assert.ThatAsync(
            () => client.PostAsync($"{Refusing}?dryRun=true", "", CancellationToken.None),
            Throws.TypeOf<OperatorException>().With.Message.Contains(Refusal));
    }

    [Test]
    public async Task A_dry_run_does_not_use_up_an_idempotency_key()
    {
        await _node.CallAsync("POST", "announcements?text=hello", new StringContent("dryRun=true"), (OperatorClient.KeyHeader, "k"));
        Assert.That(await ReadAuditAsync(), Is.EqualTo(_audit));

        await _node.CallAsync("POST", "announcements?text=hello", null, (OperatorClient.KeyHeader, "k"));
        Assert.That((await _node.CallAsync("GET", "announcements?dryRun=true")).ToJsonString(), Does.Contain("hello"));
    }

    [TestCase("announce maintenance tonight --dry-run")]
    [TestCase("announce --dryrun=true maintenance")]
    [TestCase("tokens remove test --dry-run")]
    public async Task A_command_without_the_option_refuses_it(string command)
    {
        ProgramResult result = await _node.RunAsync(command.Split(' '));

        Assert.That(result.ExitCode, Is.EqualTo(2));
        Assert.That(await ReadAuditAsync(), Is.EqualTo(_audit));
    }

    // Valid arguments, so that a handler which ignored the flag would make its change.
    private static string UrlFor(ApiRoute route)
    {
        string path = Placeholder().Replace(route.Path, name => name.Value switch { "{country}" => "de", "{servers}" => "2", _ => "n1" });
        path = path.Replace("/presets/n1", "/presets/tls", StringComparison.Ordinal);
        string query = path switch
        {
            "/api/v1/users/add" => "name=bert",
            "/api/v1/users/edit" => "name=anna&note=x",
            "/api/v1/users/extend" => "name=anna&days=1",
            "/api/v1/users/bulk" => "action=disable&names=anna",
            "/api/v1/announcements/withdraw" => "number=1",
            "/api/v1/alerts/mute" => "server=n1&minutes=5",
            "/api/v1/engine/release" => "version=latest&baseUrl=http://127.0.0.1:9/",
            "/api/v1/countries/de" => "most=3",
            "/api/v1/clouds/test" => "cloud=a",
            _ when path.Contains("/users/", StringComparison.Ordinal) => "name=anna&days=0",
            _ => "server=n1&text=x&address=127.0.0.9&url=http://127.0.0.1:9/&name=x&key=x&ms=1&from=n1&to=any"
                + "&version=9.9.9&architecture=amd64&authority=https://127.0.0.1:9/",
        };
        return $"{path}?{query}&dryRun=true";
    }

    private async Task AssertDryAsync(Func<string, Task<(HttpStatusCode Status, string Body)>> send)
    {
        Assert.That((await send(Previewing)).Body, Does.Contain("n1 would be removed"));
        Assert.That((await send(Refusing)).Body, Does.Contain(Refusal));
        Assert.That(await ReadAuditAsync(), Is.EqualTo(_audit));
    }

    private async Task<string> ReadAuditAsync() => (await _node.CallAsync("GET", "audit")).ToJsonString();

    [GeneratedRegex(@"\{\w+\}")]
    private static partial Regex Placeholder();
}
