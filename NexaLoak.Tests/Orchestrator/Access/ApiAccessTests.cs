using System.Diagnostics;
using System.Net;
using System.Net.Http.Headers;
using System.Text.Json;
using NexaLoak.Orchestrator.Demo.Emulators.Cloudflare;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Access;

/// <summary>Who gets what of a real node's API.</summary>
[Platform("Linux")]
[Parallelizable]
[Slow]
public sealed class ApiAccessTests
{
    [Test]
    [Long]
    public async Task Each_token_opens_what_it_is_for_and_nothing_tells_strangers_more()
    {
        await using CloudflareEmulator cloud = await Alone.StartCloudAsync();
        using var files = new FleetFiles(cloud);
        using ProgramRun run = files.Serve();
        await files.WaitForLeaderAsync();
        string reader = await MakeAsync(files, "reader", "--scope", "read"), slow = await MakeAsync(files, "slow", "--scope", "read", "--per-second", "1", "--days", "1");
        string operating = await MakeAsync(files, "operating", "--scope", "operate"), all = await MakeAsync(files, "all", "--scope", "admin");

        // No token, or none that is known.
        foreach (string? token in (string?[])[null, "", "nexaloak_AAAA", $"{reader}x"])
        {
            Assert.That(await AskAsync(files, HttpMethod.Get, "users/", token), Is.EqualTo(
                (HttpStatusCode.Unauthorized,
                    """{"title":"This request needs an API token in the Authorization header.","status":401,"code":"unauthorized"}""")));
            Assert.That((await AskAsync(files, HttpMethod.Post, "servers/n1/drain", token)).Status, Is.EqualTo(HttpStatusCode.Unauthorized));
        }

        // One that opens something else.
        Assert.That((await AskAsync(files, HttpMethod.Get, "users/", reader)).Status, Is.EqualTo(HttpStatusCode.Forbidden));
        Assert.That((await AskAsync(files, HttpMethod.Get, "users/", operating)).Status, Is.EqualTo(HttpStatusCode.Forbidden));
        Assert.That((await AskAsync(files, HttpMethod.Post, "servers/n1/drain", reader)).Status, Is.EqualTo(HttpStatusCode.Forbidden));
        Assert.That((await AskAsync(files, HttpMethod.Get, "tokens", operating)).Status, Is.EqualTo(HttpStatusCode.Forbidden));

        // From the page of somebody else, whose name leads to this machine; too often; far too much.
        Assert.That((await AskAsync(files, HttpMethod.Get, "tokens", all, host: "evil.example.net")).Status, Is.EqualTo(HttpStatusCode.MisdirectedRequest));
        long begun = Stopwatch.GetTimestamp();
        HttpStatusCode[] often = [.. (await Task.WhenAll(Enumerable.Range(0, 5).Select(_ => AskAsync(files, HttpMethod.Get, "bans", slow)))).Select(answer => answer.Status)];
        Assert.That(often, Is.All.EqualTo(HttpStatusCode.OK));
        Assert.That(Stopwatch.GetElapsedTime(begun), Is.GreaterThan(TimeSpan.FromSeconds(2)), "they are delayed");
        Assert.That((await AskAsync(files, HttpMethod.Post, "vpn", all, body: new string('x', 20 << 20))).Status, Is.EqualTo(HttpStatusCode.RequestEntityTooLarge));

        // What it is for.
        Assert.That((await AskAsync(files, HttpMethod.Get, "bans", reader)).Status, Is.EqualTo(HttpStatusCode.OK));
        Assert.That((await AskAsync(files, HttpMethod.Post, "users/renew", all)).Status, Is.EqualTo(HttpStatusCode.BadRequest));
        Assert.That((await AskAsync(files, HttpMethod.Post, "servers/n1/drain", operating)).Status, Is.EqualTo(HttpStatusCode.OK));
        (_, string changes) = await AskAsync(files, HttpMethod.Get, "audit", all);
        Assert.That(JsonElement.Parse(changes).EnumerateArray().Last().GetProperty("author").GetString(), Is.EqualTo("operating"));
        Assert.That(JsonElement.Parse(changes).EnumerateArray().Last().GetProperty("action").GetString(),
            Is.EqualTo("drainServer (name=n1)"));
        Assert.That(changes, Does.Not.Contain(reader).And.Not.Contain(all));

        // A link lets somebody in once.
        ProgramResult dashboard = await ProgramRun.RunAsync("dashboard", "--config", files.Config);
        string code = dashboard.Output[^1].Split("#log-in/")[1];
        (HttpStatusCode status, string login) = await AskAsync(files, HttpMethod.Post, "log-in", null, body: code);
        Assert.That(status, Is.EqualTo(HttpStatusCode.OK));
        Assert.That((await AskAsync(files, HttpMethod.Get, "audit", JsonElement.Parse(login).GetProperty("token").GetString())).Status, Is.EqualTo(HttpStatusCode.OK));
        Assert.That((await AskAsync(files, HttpMethod.Post, "log-in", null, body: code)).Status, Is.EqualTo(HttpStatusCode.Unauthorized));

        await ProgramRun.RunAsync("tokens", "remove", "all", "--config", files.Config);
        Assert.That((await AskAsync(files, HttpMethod.Get, "audit", all)).Status, Is.EqualTo(HttpStatusCode.Unauthorized));
        ProgramResult list = await ProgramRun.RunAsync("tokens", "list", "--json", "--config", files.Config);
        Assert.That(JsonElement.Parse(list.Output[0]).EnumerateArray().Select(token => token.GetProperty("name").GetString()), Is.SupersetOf(new[] { "operating", "reader", "slow" }));
    }

    private static async Task<string> MakeAsync(FleetFiles files, string name, params string[] options)
    {
        ProgramResult made = await ProgramRun.RunAsync(["tokens", "add", name, .. options, "--config", files.Config]);
        made.Require();
        return made.Output[0];
    }

    private static async Task<(HttpStatusCode Status, string Body)> AskAsync(FleetFiles files, HttpMethod method, string path, string? token, string? host = null, string? body = null)
    {
        using var http = new HttpClient();
        using var request = new HttpRequestMessage(method, new Uri(files.Api, $"api/v1/{path}")) { Content = body is null ? null : new StringContent(body) };
        request.Headers.Host = host;
        request.Headers.Authorization = token is null ? null : new AuthenticationHeaderValue("Bearer", token);
        request.Headers.ExpectContinue = body?.Length > 1_000;
        using HttpResponseMessage answer = await http.SendAsync(request);
        return (answer.StatusCode, await answer.Content.ReadAsStringAsync());
    }
}
