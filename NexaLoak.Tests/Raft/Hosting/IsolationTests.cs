using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using NexaLoak.Tests.Node;
using NUnit.Framework;
using Raft.Transport.Grpc.Hosting;

namespace NexaLoak.Tests.Hosting;

/// <summary>The transport and the application that hosts it do not affect each other.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class IsolationTests
{
    [Test]
    public async Task A_worker_and_a_web_application_that_rejects_every_request_form_a_cluster([Values] bool mapsRaft)
    {
        await using var applications = new Applications(2);
        IHost worker = applications.AddWorker();
        WebApplication app = applications.AddWeb(static builder =>
            builder.WebHost.ConfigureKestrel(static kestrel => kestrel.Limits.MaxRequestHeaderCount = 1)
        );
        app.Run(static context => Results.StatusCode(StatusCodes.Status403Forbidden).ExecuteAsync(context));
        if (mapsRaft)
        {
            app.MapRaft().WithDisplayName("Raft");
        }

        await applications.StartAsync();
        await Applications.NodeOf(app).ForwardAsync(NodeCluster.Command("a"));

        Assert.That(worker.Services.GetRequiredService<JournalMachine>().Commands, Has.One.EqualTo("a"));
    }

    [Test]
    public async Task Addresses_routes_and_limits_stay_apart()
    {
        await using var applications = new Applications(1);
        WebApplication app = applications.AddWeb();
        app.MapRaft();
        app.MapGet("/", static () => "application");
        await applications.StartAsync();

        using var client = new HttpClient
        {
            DefaultRequestVersion = HttpVersion.Version20,
            DefaultVersionPolicy = HttpVersionPolicy.RequestVersionExact,
        };
        using HttpResponseMessage response = await client.GetAsync(new Uri($"http://{applications.RaftPorts[0]}/"));
        Assert.That(response.StatusCode, Is.EqualTo(HttpStatusCode.NotFound));
        Assert.That(app.Urls, Has.Count.EqualTo(1), "HTTPS redirection chooses its port from these");
        Assert.That(app.Services.GetRequiredService<EndpointDataSource>().Endpoints, Has.Count.EqualTo(1));
        Http2Limits limits = app.Services.GetRequiredService<IOptions<KestrelServerOptions>>().Value.Limits.Http2;
        Assert.That(limits, Is.EqualTo(new Http2Limits()).UsingPropertiesComparer());
    }

    [Test]
    public async Task Peers_can_use_the_applications_server_despite_a_fallback_policy([Values] bool alsoListensItself)
    {
        await using var applications = new Applications(2);
        IHost worker = applications.AddWorker();
        WebApplication app = applications.AddWeb(builder =>
        {
            string listen = alsoListensItself ? LoopbackPort.Reserve().ToString() : RaftHostOptions.ListenNowhere;
            builder.Services.Configure<RaftHostOptions>(options => options.Listen = listen);
            builder.WebHost.ConfigureKestrel(kestrel => kestrel.ListenRaft(applications.RaftPorts[1], authentication: null));
            RequireUsers(builder);
        });
        app.MapRaft();
        await applications.StartAsync();
        await Applications.NodeOf(app).ForwardAsync(NodeCluster.Command("a"));

        Assert.That(worker.Services.GetRequiredService<JournalMachine>().Commands, Has.One.EqualTo("a"));
    }

    [TestCase("livez", HttpStatusCode.OK)]
    [TestCase("readyz", HttpStatusCode.OK)]
    [TestCase("own/readyz", HttpStatusCode.Unauthorized)]
    [TestCase("group/readyz", HttpStatusCode.Unauthorized)]
    public async Task Probes_are_anonymous_unless_the_application_protects_them_explicitly(string path, HttpStatusCode expected)
    {
        await using var applications = new Applications(1);
        WebApplication app = applications.AddWeb(RequireUsers);
        app.MapRaftProbes();
        app.MapGroup("own").MapRaftProbes().RequireAuthorization();
        app.MapGroup("group").RequireAuthorization().MapRaftProbes();
        await applications.StartAsync();

        using var client = new HttpClient();
        using HttpResponseMessage response = await client.GetAsync(new Uri($"{app.Urls.Last()}/{path}"));
        Assert.That(response.StatusCode, Is.EqualTo(expected));
    }

    [Test]
    public async Task Startup_fails_if_the_port_is_taken()
    {
        await using var applications = new Applications(1);
        using var other = new TcpListener(applications.RaftPorts[0]);
        other.Start();
        IHost worker = applications.AddWorker();

        await Assert.ThatAsync(() => worker.StartAsync(), Throws.TypeOf<IOException>().With.Message.Contains($"{other.LocalEndpoint}"));
    }

    private static void RequireUsers(WebApplicationBuilder builder)
    {
        // AddAuthentication would create data protection keys in the user's home directory.
        builder.Services.AddAuthenticationCore(static options => options.AddScheme<NoUsers>("none", null));
        builder.Services.AddAuthorizationBuilder().SetFallbackPolicy(new AuthorizationPolicyBuilder().RequireAuthenticatedUser().Build());
    }

    private sealed class NoUsers : IAuthenticationHandler
    {
        private HttpContext _context = null!;

        public Task InitializeAsync(AuthenticationScheme scheme, HttpContext context) => Task.FromResult(_context = context);

        public Task<AuthenticateResult> AuthenticateAsync() => Task.FromResult(AuthenticateResult.NoResult());

        public Task ChallengeAsync(AuthenticationProperties? properties) => Results.Unauthorized().ExecuteAsync(_context);

        public Task ForbidAsync(AuthenticationProperties? properties) => ChallengeAsync(properties);
    }
}
