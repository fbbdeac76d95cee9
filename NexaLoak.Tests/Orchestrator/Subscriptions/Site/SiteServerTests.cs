using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using NexaLoak.Orchestrator.Features.Subscriptions.Site;
using NexaLoak.Orchestrator.Xray.Server;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Subscriptions.Site;

/// <summary>What visitors get from the site, with a stand-in for the node.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class SiteServerTests
{
    [Test]
    public async Task Strangers_get_an_ordinary_site_over_HTTP_2_also_while_the_node_is_down()
    {
        using var files = new SiteFiles();
        await using WebApplication site = await StartAsync(files, "{}");
        using HttpClient visitor = files.Visitor();
        visitor.DefaultRequestVersion = HttpVersion.Version20;

        using HttpResponseMessage home = await visitor.GetAsync("/");
        Assert.That((home.StatusCode, home.Version), Is.EqualTo((HttpStatusCode.OK, HttpVersion.Version20)));
        Assert.That($"{home.Headers}{await home.Content.ReadAsStringAsync()}", Does.Contain("<h1>").And.Not.Match("(?i)nexaloak|kestrel"));
        Assert.That((await visitor.PostAsync("/", null)).StatusCode, Is.EqualTo(HttpStatusCode.MethodNotAllowed));
        Assert.That((await visitor.GetAsync("/a/b/c/d/e/f/g/h/i/j/k/l/m/n/o/p/q")).StatusCode, Is.EqualTo(HttpStatusCode.NotFound));
        visitor.DefaultRequestHeaders.IfNoneMatch.Add(home.Headers.ETag!);
        Assert.That((await visitor.GetAsync("/")).StatusCode, Is.EqualTo(HttpStatusCode.NotModified));
    }

    [Test]
    public async Task Behind_an_engine_that_ends_TLS_the_site_answers_both_versions_of_HTTP([Values("1.1", "2.0")] string version)
    {
        using var files = new SiteFiles();
        await using WebApplication site = await StartAsync(files, "{}");
        using var handler = new SocketsHttpHandler { UseProxy = false };
        handler.ConnectCallback = (_, _) => SiteFiles.ConnectAsync(files.Server.SiteHttpSocket);
        using var visitor = new HttpClient(handler) { Timeout = Eventually.Limit };
        (visitor.DefaultRequestVersion, visitor.DefaultVersionPolicy) = (Version.Parse(version), HttpVersionPolicy.RequestVersionExact);

        using HttpResponseMessage home = await visitor.GetAsync("http://vpn.example.com/");

        Assert.That($"{home.StatusCode} {home.Version}", Is.EqualTo($"OK {version}"));
    }

    [Test]
    public async Task The_node_learns_the_visitor_and_what_it_does_not_know_goes_to_the_operators_decoy()
    {
        using var files = new SiteFiles();
        await using WebApplication decoy = await OpenDecoyAsync();
        await using WebApplication site = await StartAsync(files, $$"""{ "decoy": "{{decoy.Urls.Single()}}" }""");
        using HttpClient visitor = files.Visitor();
        visitor.DefaultRequestHeaders.Add("X-Forwarded-For", "198.51.100.1");
        Assert.That(
            (await visitor.GetAsync("/token")).StatusCode,
            Is.EqualTo(HttpStatusCode.ServiceUnavailable),
            "the decoy gets no token"
        );

        using var gate = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        gate.Bind(new UnixDomainSocketEndPoint(files.Server.GateSocket));
        gate.Listen();
        Task<string> subscription = visitor.GetStringAsync("/token/links");
        Assert.That(
            await AnswerAsync(gate, "200 OK"),
            Does.StartWith("PROXY TCP4 ")
                .And.EndWith("|X-Forwarded-For: 192.0.2.7")
                .And.Not.Contain("198.51.100.1")
                .And.Contain("|GET /token/links HTTP/1.1")
        );
        Assert.That(await subscription, Is.EqualTo("links"));

        Task<string> other = visitor.GetStringAsync("/about?x=1");
        await AnswerAsync(gate, "404 Not Found");
        Assert.That(await other, Is.EqualTo("vpn.example.com/about?x=1 for 192.0.2.7"));
        using HttpResponseMessage large = await visitor.PostAsync("/", new ByteArrayContent(new byte[100_000]));
        Assert.That(await large.Content.ReadAsStringAsync(), Does.EndWith("100000"));
    }

    [Test]
    public async Task A_compressed_subscription_passes_unchanged_and_ends_its_connection()
    {
        using var files = new SiteFiles();
        await using WebApplication site = await StartAsync(files, "{}");
        using var gate = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        gate.Bind(new UnixDomainSocketEndPoint(files.Server.GateSocket));
        gate.Listen();
        using HttpClient visitor = files.Visitor();
        visitor.DefaultRequestHeaders.AcceptEncoding.ParseAdd("gzip");

        Task<HttpResponseMessage> request = visitor.GetAsync("/token");

        Assert.That(await AnswerAsync(gate, "200 OK\r\ncontent-encoding: gzip"), Does.Contain("|Accept-Encoding: gzip|"));
        using HttpResponseMessage response = await request;
        Assert.That(response.Content.Headers.ContentEncoding, Is.EqualTo(["gzip"]));
        Assert.That((await response.Content.ReadAsStringAsync(), response.Headers.ConnectionClose), Is.EqualTo(("links", true)));
    }

    [Test]
    public void The_built_in_page_differs_between_fleets_and_the_operators_replaces_it()
    {
        var atAnotherServer = Home("a", "");
        Assert.That(Home("a", ""), Is.EqualTo(atAnotherServer).And.Not.EqualTo(Home("b", "")));
        Assert.That(Home("a", "<p>Mine</p>"), Is.EqualTo("<p>Mine</p>"u8.ToArray()));

        static byte[] Home(string secret, string html)
        {
            using var body = new MemoryStream();
            var context = new DefaultHttpContext { Request = { Method = "GET", Path = "/" }, Response = { Body = body } };
            Assert.That(new DecoyPages("vpn.example.com", secret, html).AnswerAsync(context).IsCompletedSuccessfully, Is.True);
            return body.ToArray();
        }
    }

    private static async Task<WebApplication> StartAsync(SiteFiles files, string options)
    {
        WebApplication site = SiteServer.Build(SiteSettings.In(files.Merge(options).ToJsonString())!, _ => { });
        await site.StartAsync();
        return site;
    }

    private static async Task<string> AnswerAsync(Socket gate, string status)
    {
        await using var stream = new NetworkStream(await gate.AcceptAsync().WaitAsync(Eventually.Limit), ownsSocket: true);
        using var reader = new StreamReader(stream);
        List<string> head = [];
        while (await reader.ReadLineAsync() is { Length: > 0 } line)
        {
            head.Add(line);
        }

        await stream.WriteAsync(System.Text.Encoding.ASCII.GetBytes($"HTTP/1.1 {status}\r\ncontent-length: 5\r\n\r\nlinks"));
        return string.Join('|', head);
    }

    private static async Task<WebApplication> OpenDecoyAsync()
    {
        WebApplication decoy = StubServer.Build();
        decoy.Run(async context =>
        {
            HttpRequest request = context.Request;
            using var body = new MemoryStream();
            await request.Body.CopyToAsync(body);
            await context.Response.WriteAsync(
                $"{request.Host}{request.Path}{request.QueryString} for {request.Headers["X-Forwarded-For"]}"
                    + (body.Length > 0 ? $" {body.Length}" : "")
            );
        });
        await decoy.StartAsync();
        return decoy;
    }
}
