using System.Net;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Demo.Emulators.Cloudflare;
using NexaLoak.Orchestrator.Demo.Emulators.Clouds;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Provisioning;

/// <summary>Who may set which cloud config on a real node.</summary>
[Platform("Linux")]
[Parallelizable]
[Long]
public sealed class CloudScopeTests
{
    [Test]
    public async Task Only_a_config_with_scripts_or_SSH_keys_needs_admin_and_tokens_are_checked()
    {
        await using CloudflareEmulator dns = await Alone.StartCloudAsync();
        var datacenter = new Datacenter(new EmptyRoom(), TimeSpan.Zero, TimeProvider.System);
        await using CloudEmulator clouds = await CloudEmulator.StartAsync(datacenter, TimeProvider.System, default);
        using var files = new FleetFiles(dns);
        using ProgramRun run = files.Serve();
        await files.WaitForLeaderAsync();
        string operate = await RunAsync("tokens", "add", "o", "--scope", "operate");
        string admin = await RunAsync("tokens", "add", "a", "--scope", "admin");
        string plain = $""" "hetzner": "{clouds.Token}", "api": "{clouds.ApiOf("hetzner")}" """;
        string keys = $"\"{OperatorKeysTests.Ed25519}\"";
        const string Exec = """ "exec": "standard", "monthly": 1 """;

        Assert.That(await SetAsync(operate, Exec, "standard"), Is.EqualTo(HttpStatusCode.Forbidden));
        Assert.That(await SetAsync(operate, plain, "mine.sh"), Is.EqualTo(HttpStatusCode.Forbidden));
        Assert.That(await SetAsync(operate, Exec, "standard", "secrets/clouds"), Is.EqualTo(HttpStatusCode.Forbidden));
        Assert.That(await SetAsync(operate, plain, "standard", keys: keys), Is.EqualTo(HttpStatusCode.Forbidden));
        Assert.That((int)await SetAsync(operate, Exec, "standard", "clouds?dryRun=true"), Is.InRange(400, 499));
        Assert.That(await RunAsync("clouds"), Does.StartWith("No cloud provider is configured"));

        Assert.That(await SetAsync(operate, plain, "standard"), Is.EqualTo(HttpStatusCode.OK));
        Assert.That(await SetAsync(admin, plain, "standard", keys: keys), Is.EqualTo(HttpStatusCode.OK));
        Assert.That(await SetAsync(admin, Exec, "mine.sh"), Is.EqualTo(HttpStatusCode.OK));
        await Eventually.HoldsAsync(
            async () => (await RunAsync("clouds")).Contains("automatic deletions: 0 of 7", StringComparison.Ordinal), "the limit shows");

        string file = Path.Combine(files.Root, "clouds.json");
        await File.WriteAllTextAsync(file, $$"""
            { "limits": { "servers": 1, "monthly": 9 }, "clouds": [
              { "name": "revoked", "regions": ["fsn1"], "hetzner": "wrong", "api": "{{clouds.ApiOf("hetzner")}}" },
              { "name": "good", "regions": ["fsn1"], {{plain}} }] }
            """);
        Assert.That(await RunAsync("clouds", file), Does.Match("failed +revoked: .*401").And.Match("ok +good/fsn1: "));
        Assert.That(await RunAsync("provision", "--dry-run"), Does.StartWith("A server in good/fsn1").And.Match("failed +revoked: "));
        Assert.That(await RunAsync("clouds"), Does.Not.Contain("is paused"), "a dry run records nothing");
        Assert.That(await RunAsync("doctor"), Does.Match("wrong +clouds +revoked: .*401"));

        async Task<string> RunAsync(params string[] arguments) =>
            string.Join('\n', (await ProgramRun.RunAsync([.. arguments, "--config", files.Config])).Output);

        async Task<HttpStatusCode> SetAsync(string token, string provider, string setUp, string route = "clouds", string keys = "")
        {
            string document = $$"""
                { "limits": { "servers": 1, "monthly": 9, "deletionsPerHour": 7 }, "setUp": ["{{setUp}}"], "sshKeys": [{{keys}}],
                  "clouds": [{ "name": "one", "regions": ["fsn1"], {{provider}} }] }
                """;
            var scripts = new Dictionary<string, string> { ["standard"] = """echo '{"servers":[]}'""", ["mine.sh"] = "true" };
            using var http = new HttpClient { DefaultRequestHeaders = { Authorization = new("Bearer", token.Split('\n')[0]) } };
            using var body = new StringContent(new DocumentBundle(document, scripts).ToString());
            using HttpResponseMessage answer = await http.PostAsync(new Uri(files.Api, $"api/v1/{route}"), body);
            return answer.StatusCode;
        }
    }
}
