using System.Net;
using System.Net.Http.Headers;
using System.Text;
using System.Text.Json;
using NexaLoak.Orchestrator.Demo.Emulators.Cloudflare;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Compatibility.ExitController;

/// <summary>A real node as a client of a VPN Exit Controller sees it.</summary>
[Platform("Linux")]
[Parallelizable]
[Slow]
public sealed class ExitControllerTests
{
    [Test]
    public async Task Its_routes_answer_with_its_fields_by_name_and_password()
    {
        await using CloudflareEmulator cloud = await Alone.StartCloudAsync();
        using var files = new FleetFiles(cloud);
        files.Edit(root => root["country"] = "DE");
        using ProgramRun run = files.Serve();
        await files.WaitForLeaderAsync();
        string token = (await ProgramRun.RunAsync("tokens", "add", "raycast", "--scope", "operate", "--config", files.Config)).Output[0];

        Assert.That((await AskAsync(HttpMethod.Get, "nodes", "wrong")).Status, Is.EqualTo(HttpStatusCode.Unauthorized));
        (_, JsonElement nodes) = await AskAsync(HttpMethod.Get, "nodes", token);
        Assert.That(nodes[0].EnumerateObject().Select(field => field.Name), Is.EqualTo(["id", "country", "status", "vpn_server", "tailscale_ip", "started_at", "health_status", "metrics"]));
        Assert.That(nodes[0].GetProperty("metrics").EnumerateObject().Select(field => field.Name), Is.EqualTo(
            ["cpu_percent", "memory_percent", "memory_mb", "network_rx", "network_tx", "connected_clients", "vpn_connected", "last_health_check"]));
        await Eventually.HoldsAsync(async () => (await AskAsync(HttpMethod.Get, "countries", token)).Body.ToString() == """["de"]""", "the node has said where it stands");
        Assert.That((await AskAsync(HttpMethod.Get, "stats", token)).Body.GetProperty("total_nodes").GetInt32(), Is.EqualTo(1));
        Assert.That(await AskAsync(HttpMethod.Get, "load-balancer/best-node/fr", token) is (HttpStatusCode.NotFound, var none) ? none.ToString() : "", Is.EqualTo("""{"detail":"No healthy nodes available for fr"}"""));

        (HttpStatusCode set, JsonElement strategy) = await AskAsync(HttpMethod.Post, "load-balancer/strategy", token, """{"strategy":"health_score"}""");
        Assert.That((set, strategy.ToString()), Is.EqualTo((HttpStatusCode.OK, """{"strategy":"health_score"}""")));
        Assert.That((await AskAsync(HttpMethod.Post, "load-balancer/strategy?strategy=best", token)).Status, Is.EqualTo(HttpStatusCode.Conflict));
        Assert.That((await AskAsync(HttpMethod.Delete, "nodes/n1/stop", token, origin: "https://evil.example.net")).Status, Is.EqualTo(HttpStatusCode.Unauthorized), "a browser sends passwords for other sites too");
        Assert.That((await AskAsync(HttpMethod.Delete, "nodes/n1/stop", token)).Body.GetProperty("status").GetString(), Is.EqualTo("stopping"));
        Assert.That((await AskAsync(HttpMethod.Get, "nodes/n1", token)).Body.GetProperty("status").GetString(), Is.AnyOf("stopped", "error"));

        async Task<(HttpStatusCode Status, JsonElement Body)> AskAsync(HttpMethod method, string path, string password, string? body = null, string? origin = null)
        {
            using var http = new HttpClient();
            using var request = new HttpRequestMessage(method, new Uri(files.Api, $"api/{path}")) { Content = body is null ? null : new StringContent(body, Encoding.UTF8, "application/json") };
            request.Headers.Authorization = new AuthenticationHeaderValue("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes($"admin:{password}")));
            if (origin is not null)
            {
                request.Headers.Add("Origin", origin);
            }

            using HttpResponseMessage answer = await http.SendAsync(request);
            return (answer.StatusCode, JsonElement.Parse(await answer.Content.ReadAsStringAsync()));
        }
    }
}
