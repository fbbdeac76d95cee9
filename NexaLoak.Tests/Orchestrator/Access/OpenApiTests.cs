using System.Text.Json.Nodes;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Access;

/// <summary>The OpenAPI document as the real program serves it.</summary>
[Platform("Linux")]
[Parallelizable]
[Slow]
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
    public async Task Responses_about_users_have_the_described_fields()
    {
        JsonNode paths = (await _node.CallAsync("GET", "openapi.json"))["paths"]!;
        foreach (string path in (string[])["users/add", "users/edit", "users/renew", "users/reset", "users/one", "users", "users/remove"])
        {
            (string method, JsonNode? operation) = paths[$"/api/v1/{path}"]!.AsObject().Single();
            JsonNode schema = operation!["responses"]!["200"]!["content"]!["application/json"]!["schema"]!;
            string query = path == "users/renew" ? "name=anna&days=0" : "name=anna&note=x";
            JsonNode response = await _node.CallAsync(method.ToUpperInvariant(), $"{path}?{query}");
            (schema, response) = response is JsonArray list ? (schema["items"]!, list[0]!) : (schema, response);

            Assert.That(Keys(response), Is.Not.Empty.And.SubsetOf(Keys(schema["properties"]!)), path);
        }
    }

    private static string[] Keys(JsonNode json) => [.. json.AsObject().Select(member => member.Key)];
}
