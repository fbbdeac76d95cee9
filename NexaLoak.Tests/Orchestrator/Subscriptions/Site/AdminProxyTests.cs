using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using NexaLoak.Orchestrator.Api.Access;
using NexaLoak.Orchestrator.Features.Subscriptions.Site;
using NexaLoak.Orchestrator.Features.Vpn.Running;
using NexaLoak.Orchestrator.Xray.Server;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Subscriptions.Site;

/// <summary>The admin URL on real sites, with stand-ins for the nodes.</summary>
[Parallelizable(ParallelScope.All)]
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class AdminProxyTests
{
    private const string Secret = "0123456789abcdef";

    private readonly string _pem = SelfSigned.Pem(AdminVisitor.Name, AdminVisitor.Name);
    private readonly int _port = Alone.FreePort();

    [Test]
    public async Task Only_the_admin_name_with_the_secret_path_reaches_the_node()
    {
        using var files = new SiteFiles();
        await using WebApplication site = await StartSiteAsync(files, "127.0.0.1", _pem);
        await using WebApplication node = await StartNodeAsync(files, "n1");
        using HttpClient bot = AdminVisitor.Create(IPAddress.Loopback);
        bot.DefaultRequestHeaders.Add(AdminSocket.VisitorHeader, "198.51.100.1");

        Assert.That(await PostAsync(bot, $"{Secret}//api/a%252Fb%2Fc?x=1"), Is.EqualTo("200 n1 /api/a%252Fb%2Fc?x=1 order 127.0.0.1"));
        string decoy = await PostAsync(bot, "about");
        Assert.That(decoy, Does.StartWith("404 <html>"));
        foreach (string path in (string[])["api/user", $"{Secret[..^1]}/api/user", $"{Secret}0/api/user", $"x/{Secret}/api/user"])
        {
            Assert.That(await PostAsync(bot, path), Is.EqualTo(decoy), path);
        }

        using HttpClient underTheUsersName = files.Visitor();
        using HttpResponseMessage other = await underTheUsersName.PostAsync($"/{Secret}/api/user", null);
        Assert.That($"404 {await other.Content.ReadAsStringAsync()}", Is.EqualTo(decoy));

        File.Delete(AdminSiteSettings.FileIn(files.Server.RuntimeDirectory));
        Assert.That(() => PostAsync(bot, $"{Secret}/api/user"), Throws.TypeOf<HttpRequestException>(), "as on an exit node");
    }

    [Test]
    public async Task While_the_node_is_down_another_voter_answers_if_it_has_the_certificate([Values] bool hasCertificate)
    {
        using SiteFiles first = new(),
            second = new();
        string pem = hasCertificate ? _pem : SelfSigned.Pem(AdminVisitor.Name, AdminVisitor.Name);
        await using WebApplication site = await StartSiteAsync(first, "127.0.0.1", _pem, "127.0.0.3", "127.0.0.2");
        await using WebApplication peer = await StartSiteAsync(second, "127.0.0.2", pem, "127.0.0.1");
        using HttpClient bot = AdminVisitor.Create(IPAddress.Loopback);
        Assert.That(await PostAsync(bot, $"{Secret}/api/user"), Does.StartWith("503 "), "the sites do not pass it back and forth");

        await using WebApplication node = await StartNodeAsync(second, "n2");

        // The handshake has a timeout, which a loaded machine can exceed.
        await Eventually.HoldsAsync(
            async () =>
                (await PostAsync(bot, $"{Secret}/api/user")).StartsWith(
                    hasCertificate ? "200 n2 /api/user order" : "503 ",
                    StringComparison.Ordinal
                ),
            "the site answers"
        );
    }

    [TestCase(true, true, "n1", false)]
    [TestCase(false, true, "n2", false)]
    [TestCase(false, false, "n1", true)]
    public async Task A_voter_without_a_leader_passes_requests_on_or_closes_the_connection(
        bool hasLeader,
        bool peerHasLeader,
        string answering,
        bool closes
    )
    {
        using SiteFiles first = new(),
            second = new();
        await using WebApplication site = await StartSiteAsync(first, "127.0.0.1", _pem, "127.0.0.3", "127.0.0.2");
        await using WebApplication peer = await StartSiteAsync(second, "127.0.0.2", _pem, "127.0.0.1");
        await using WebApplication node = await StartNodeAsync(first, "n1", hasLeader);
        await using WebApplication peerNode = await StartNodeAsync(second, "n2", peerHasLeader);
        using HttpClient browser = AdminVisitor.Create(IPAddress.Loopback);
        browser.DefaultRequestHeaders.ConnectionClose = false;

        // A loaded machine can exceed the timeout of the search.
        await Eventually.ReadsAsync(AskAsync, answer => answer == (answering, closes), "the right voter answers");

        async Task<(string, bool)> AskAsync()
        {
            using HttpResponseMessage response = await browser.PostAsync($"https://{AdminVisitor.Name}:{_port}/{Secret}/api/user", null);
            return ((await response.Content.ReadAsStringAsync()).Split(' ')[0], response.Headers.ConnectionClose is true);
        }
    }

    private async Task<string> PostAsync(HttpClient bot, string path)
    {
        using var body = new StringContent("order");
        using HttpResponseMessage response = await bot.PostAsync($"https://{AdminVisitor.Name}:{_port}/{path}", body);
        return $"{(int)response.StatusCode} {await response.Content.ReadAsStringAsync()}";
    }

    private async Task<WebApplication> StartSiteAsync(SiteFiles files, string address, string pem, params string[] peers)
    {
        string config = files.Merge($$"""{ "port": {{_port}}, "listen": "{{address}}" }""").ToJsonString();
        var admin = new AdminSiteSettings(AdminVisitor.Name, Secret, pem, AdminSocket.PathIn(files.Server.StateDirectory), peers);
        await File.WriteAllTextAsync(AdminSiteSettings.FileIn(files.Server.RuntimeDirectory), admin.ToJson());
        WebApplication site = SiteServer.Build(SiteSettings.In(config)!, _ => { });
        await site.StartAsync();
        return site;
    }

    private static async Task<WebApplication> StartNodeAsync(SiteFiles files, string name, bool hasLeader = true)
    {
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel => kestrel.ListenAdmin(AdminSocket.PathIn(files.Server.StateDirectory)));
        WebApplication node = builder.Build();
        node.Run(async http =>
        {
            http.Response.StatusCode = !hasLeader && http.Request.Path == "/readyz" ? 503 : 200;
            using var body = new StreamReader(http.Request.Body);
            string target = http.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget;
            await http.Response.WriteAsync(
                $"{name} {target} {await body.ReadToEndAsync()} {http.Request.Headers[AdminSocket.VisitorHeader]}"
            );
        });
        await node.StartAsync();
        return node;
    }
}
