using System.Text.RegularExpressions;
using NexaLoak.Orchestrator.Api.OpenApi;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Fleet.Access;
using NexaLoak.Tests.Orchestrator.Access;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Api;

/// <summary>Tries every route of a real node with every scope, and without a token.</summary>
[Platform("Linux")]
[Parallelizable]
[Slow]
public sealed partial class ScopeTests
{
    // These take no API token. EtherGuard's routes check its passwords; the others reveal nothing about users or secrets.
    [GeneratedRegex(
        @"^(/|/healthz|/readyz|/eg_net/eg_api/.*|/api/v[12]/(openapi\.json|docs.*)|/dashboard(/[\w/]+\.(js|css|json))?|/page\..*"
            + @"|/\w+\.(js|css))$"
    )]
    private static partial Regex WithoutToken();

    [Test]
    public async Task Each_route_admits_exactly_the_callers_with_its_scope()
    {
        await using EmbeddedFleet fleet = await EmbeddedFleet.StartAsync();
        ApiRoute[] routes = await ApiRoute.ListAsync();
        Assert.That(routes.Where(route => route.Admission is null && !WithoutToken().IsMatch(route.Pattern)), Is.Empty, "unprotected");

        List<string> faults = [];
        foreach (string scope in (string[])["", "read", "operate", "users", "admin"])
        {
            ApiClient client = fleet.Connect(token: scope.Length == 0 ? "" : await fleet.CreateTokenAsync($"only-{scope}", scope));
            ulong audited = fleet.State.Access.Audited;
            foreach (ApiRoute route in routes.Where(route => route.Admission is not null))
            {
                Scopes needed = route.CanWrite ? route.Admission!.Write : route.Admission!.Read;
                bool isAllowed =
                    needed == Scopes.None
                    || (scope.Length == 0 ? route.Admission.IsOpen : scope == "admin" || ScopeWords.Read(scope).HasFlag(needed));
                string path = Placeholder().Replace(route.Path, "1");

                // An admitted write is a dry run. A refused one is real, so that the audit log would show it.
                ApiReply reply = await client.SendAsync(route.Method, isAllowed && route.CanWrite ? $"{path}?dryRun=true" : path);
                bool isRefused = reply.Status == (scope.Length == 0 ? 401 : 403) && needed != Scopes.None;
                faults.AddRange(isRefused == isAllowed || reply.Status == 500 ? [$"{route} with '{scope}': {reply}"] : []);
            }

            // The JSON export of users is a read, but it has signing keys, and so it is audited.
            Assert.That(fleet.State.Access.Audited, Is.EqualTo(scope == "admin" ? audited + 1 : audited), scope);
        }

        Assert.That(faults, Is.Empty, string.Join('\n', faults));
    }

    [Test]
    public async Task Each_route_has_its_reviewed_scope()
    {
        await using EmbeddedFleet fleet = await EmbeddedFleet.StartAsync();
        string[] actual =
        [
            .. from route in fleet.Node.Mapped<IRouteDescription>()
            let scope = route.Operation.IsOpen ? "open" : ScopeWords.Of(route.Operation.Scope).SingleOrDefault("none")
            orderby route.Prefix + route.Route.Path, route.Route.Method
            select $"{route.Route.Method} {route.Prefix}{route.Route.Path} {scope}",
        ];
        string file = Path.Combine(Repository.Root, "NexaLoak.Tests/Orchestrator/Api/scopes.txt");
        if (Environment.GetEnvironmentVariable("RAFT_REWRITE_SURFACE") == "1")
        {
            await File.WriteAllLinesAsync(file, actual);
        }

        Assert.That(
            actual,
            Is.EquivalentTo(await File.ReadAllLinesAsync(file)),
            "Review the change, then record it with RAFT_REWRITE_SURFACE=1."
        );
    }

    [GeneratedRegex(@"\{\w+\}")]
    private static partial Regex Placeholder();
}
