using System.Text.Json.Nodes;
using NexaLoak.Tests.Orchestrator.Api;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Access;

/// <summary>The OpenAPI document as the real program serves it.</summary>
[Platform("Linux")]
[Parallelizable]
[Long]
public sealed class OpenApiTests
{
    private ApiNode _node = null!;

    [OneTimeSetUp]
    public async Task StartAsync() => _node = await ApiNode.StartAsync();

    [OneTimeTearDown]
    public async Task StopAsync() => await _node.DisposeAsync();

    [Test]
    public async Task Every_route_is_described_under_a_unique_id()
    {
        JsonNode paths = (await _node.CallAsync("GET", "openapi.json"))["paths"]!;
        ApiRoute[] routes = Array.FindAll(
            await ApiRoute.ListAsync(), route => route.Admission is not null && route.Path.StartsWith("/api/v1", StringComparison.Ordinal));

        Assert.That(routes, Has.Length.GreaterThan(90));
        Assert.That(routes.Where(route => IdOf(route) is null), Is.Empty);
        Assert.That(routes.Select(IdOf), Is.Unique);

        string? IdOf(ApiRoute route) => (string?)paths[route.Path]?[route.Method.ToLowerInvariant()]?["operationId"];
    }

    [Test]
    public async Task The_reference_page_and_its_script_are_served([Values("/api/v1/docs", "/api/v2/docs/", "/api/v2/docs/v1")] string path)
    {
        Assert.That((await _node.SendAsync("GET", path)).Body, Does.Contain("""<script src="scalar.js">"""));
        Assert.That((await _node.SendAsync("GET", $"{path[..12]}/scalar.js")).Body, Does.Contain("createApiReference"));
    }

    [Test]
    public async Task Responses_about_users_have_the_described_fields()
    {
        JsonNode document = await _node.CallAsync("GET", "openapi.json"), paths = document["paths"]!;
        foreach (string path in (string[])["users/add", "users/edit", "users/renew", "users/reset", "users/one", "users", "users/remove"])
        {
            (string method, JsonNode? operation) = paths[$"/api/v1/{path}"]!.AsObject().Single();
            JsonNode schema = operation!["responses"]!["200"]!["content"]!["application/json"]!["schema"]!;
            string query = path == "users/renew" ? "name=anna&days=0" : "name=anna&note=x";
            JsonNode response = await _node.CallAsync(method.ToUpperInvariant(), $"{path}?{query}");
            Assert.That(response.ToJsonString(), Does.Contain("anna"), path);
            Assert.That(new SchemaCheck(document).Errors(schema, response), Is.Empty, path);
        }
    }
}
