using System.Security.Claims;
using System.Text;
using System.Text.Encodings.Web;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using NexaLoak.Tests.Node.Versions;
using NUnit.Framework;
using Raft.Core.Hosting;
using Raft.Core.Membership;
using Raft.Transport.Grpc;
using Raft.Transport.Grpc.Admin;
using Raft.Transport.Grpc.Hosting;

namespace NexaLoak.Tests.Hosting.Admin;

/// <summary>Each test calls every route that the application has below the prefix, so it also covers a route that is added later.</summary>
[Slow]
internal sealed class AdminAccessTests
{
    [Test]
    public async Task The_routes_are_closed_by_default_and_a_fallback_policy_does_not_open_them([Values(null, "")] string? token)
    {
        await using var nodes = new AdminNodes(1) { AdminToken = token, Register = WithUsers };
        await nodes.FoundAsync();
        await RequireAllAsync(nodes, token: null, 403, "Raft:AdminToken");
        await RequireAllAsync(nodes, token: "operator", 403, "RequireAuthorization");
    }

    [Test]
    public async Task A_token_admits_only_its_holders()
    {
        await using var nodes = new AdminNodes(1) { AdminToken = AdminNodes.Token + "\n", Register = WithUsers };
        await nodes.FoundAsync();
        foreach (string? wrong in (string?[])[null, "operator", AdminNodes.Token[..^1], AdminNodes.Token + "x"])
        {
            await RequireAllAsync(nodes, wrong, 401, "Authorization: Bearer");
        }

        await RequireAdmittedAsync(nodes, AdminNodes.Token);
    }

    [Test]
    public async Task A_policy_admits_only_whom_it_names([Values] bool onParentGroup)
    {
        await using var nodes = new AdminNodes(1) { AdminToken = null, Register = WithUsers };
        nodes.Map = onParentGroup
            ? static app => app.MapGroup("").RequireAuthorization("operators").MapRaftAdmin()
            : static app => app.MapRaftAdmin().RequireAuthorization("operators");
        await nodes.FoundAsync();
        await RequireAllAsync(nodes, token: null, 401);
        await RequireAllAsync(nodes, token: "visitor", 403);
        await RequireAdmittedAsync(nodes, "operator");
    }

    [Test]
    public async Task With_a_token_and_a_policy_neither_is_enough()
    {
        await using var nodes = new AdminNodes(1) { Register = WithUsers };
        nodes.Map = static app => app.MapRaftAdmin().RequireAuthorization("operators");
        await nodes.FoundAsync();
        await RequireAllAsync(nodes, "operator", 401);
        await RequireAllAsync(nodes, AdminNodes.Token, 403);
    }

    [Test]
    public async Task An_application_can_admit_everyone()
    {
        await using var nodes = new AdminNodes(1) { AdminToken = null, Map = static app => app.MapRaftAdmin().AllowAnonymous() };
        await nodes.FoundAsync();
        await RequireAdmittedAsync(nodes, token: null);
    }

    [Test]
    public async Task The_leader_takes_forwarded_requests_only_from_members([Values] bool sharesServer)
    {
        await using var nodes = new AdminNodes(1) { SharesServer = sharesServer };
        await nodes.FoundAsync();
        await nodes.StartAsync(2);
        foreach ((string method, string path) in RoutesOf(nodes, "/raft").Where(static route => route.Path is not ("/status" or "/backup")))
        {
            using var request = new HttpRequestMessage(new HttpMethod(method), LeaderRouter.PeerPrefix + path);
            (int status, byte[] body) = await nodes[2]
                .Services.GetRequiredService<GrpcRaftTransport>()
                .SendAsync(new NodeId(1), request, default);
            Assert.That((status, Encoding.UTF8.GetString(body).Contains("not a member")), Is.EqualTo((403, true)), path);
            Assert.That(
                (await nodes.SendAsync(1, method, LeaderRouter.PeerPrefix + path)).Status,
                Is.EqualTo(sharesServer ? 403 : 404),
                path
            );
        }
    }

    [TestCase("short")]
    [TestCase("sixteen-letters-\u00e4")]
    public async Task A_token_that_is_weak_or_cannot_be_sent_stops_the_start(string token)
    {
        await using var nodes = new AdminNodes(1) { AdminToken = token };
        Assert.That(nodes.FoundAsync, Throws.TypeOf<OptionsValidationException>().With.Message.Contains("AdminToken must be at least 16"));
    }

    private static void WithUsers(IRaftBuilder raft)
    {
        raft.UseStateMachine<Notes>();
        raft.Services.AddWebEncoders().AddSingleton(TimeProvider.System).AddTransient<NamedUsers>();
        raft.Services.AddAuthenticationCore(static options => options.AddScheme<NamedUsers>("names", displayName: null));
        raft.Services.AddAuthorizationBuilder()
            .AddPolicy("operators", static policy => policy.RequireUserName("operator"))
            .SetFallbackPolicy(new AuthorizationPolicyBuilder().RequireAuthenticatedUser().Build());
    }

    private static (string Method, string Path)[] RoutesOf(AdminNodes nodes, string prefix)
    {
        (string, string)[] routes =
        [
            .. from endpoint in ((IEndpointRouteBuilder)nodes[1]).DataSources.SelectMany(static source => source.Endpoints)
            let path = ((RouteEndpoint)endpoint).RoutePattern.RawText!
            where path.StartsWith(prefix, StringComparison.Ordinal)
            select (endpoint.Metadata.GetRequiredMetadata<IHttpMethodMetadata>().HttpMethods.Single(), path[prefix.Length..]),
        ];
        Assert.That(routes, Has.Length.AtLeast(6));
        return routes;
    }

    private static async Task RequireAllAsync(AdminNodes nodes, string? token, int expected, string advice = "")
    {
        foreach ((string method, string path) in RoutesOf(nodes, "/raft"))
        {
            (int status, byte[] body) = await nodes.SendAsync(1, method, $"/raft{path}", token: token);
            Assert.That(status, Is.EqualTo(expected), $"{method} {path}");
            Assert.That(Encoding.UTF8.GetString(body), advice.Length == 0 ? Does.Not.Contain("term") : Does.Contain(advice));
        }
    }

    /// <summary>The changes have no body, and a sole voter has no successor, so they get as far as their own errors.</summary>
    private static async Task RequireAdmittedAsync(AdminNodes nodes, string? token)
    {
        foreach ((string method, string path) in RoutesOf(nodes, "/raft"))
        {
            int expected =
                method == "GET" ? 200
                : path == "/leader" ? 409
                : 400;
            Assert.That((await nodes.SendAsync(1, method, $"/raft{path}", token: token)).Status, Is.EqualTo(expected), $"{method} {path}");
        }
    }

    /// <summary>Takes a bearer token for the user's name.</summary>
    private sealed class NamedUsers(IOptionsMonitor<AuthenticationSchemeOptions> options, ILoggerFactory loggers, UrlEncoder encoder)
        : AuthenticationHandler<AuthenticationSchemeOptions>(options, loggers, encoder)
    {
        protected override Task<AuthenticateResult> HandleAuthenticateAsync() =>
            Task.FromResult(
                Request.Headers.Authorization.ToString().Split(' ') is [_, var name]
                    ? AuthenticateResult.Success(new(new(new ClaimsIdentity([new(ClaimTypes.Name, name)], Scheme.Name)), Scheme.Name))
                    : AuthenticateResult.NoResult()
            );
    }
}
