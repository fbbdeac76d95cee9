using NexaLoak.Tests.Orchestrator.Access;
using NUnit.Framework;

namespace NexaLoak.Tests.Released;

/// <summary>API v1 keeps the routes of a0c6518 and those that it gained before it was frozen. Never add to that list.</summary>
[Parallelizable]
internal sealed class FrozenApiV1Tests
{
    [Test]
    public async Task Api_v1_has_exactly_its_frozen_routes()
    {
        string[] frozen =
        [
            .. from path in ReleasedVersions.JsonOf("a0c6518", "openapi.json")["paths"]!.AsObject()
            from method in path.Value!.AsObject()
            select $"{method.Key.ToUpperInvariant()} {path.Key}",
            .. await File.ReadAllLinesAsync(Path.Combine(ReleasedVersions.Root, "later-v1-routes.txt")),
        ];

        Assert.That(
            from route in await ApiRoute.ListAsync()
            where route.Path.StartsWith("/api/v1", StringComparison.OrdinalIgnoreCase)
            where route.Path != "/api/v1/openapi.json" && !route.Path.StartsWith("/api/v1/docs", StringComparison.Ordinal)
            select route.ToString(),
            Is.EquivalentTo(frozen),
            "API v1 is frozen. Declare an ApiOperation, and call it with OperatorClient.CallAsync."
        );
    }
}
