using System.Net;
using NexaLoak.Orchestrator.Demo.Emulators.Cloudflare;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Access;

/// <summary>An API that is served to a network: over TLS, and to nobody without a token.</summary>
[Platform("Linux")]
[Parallelizable]
[Long]
public sealed class ClosedApiTests
{
    [Test]
    public async Task It_speaks_TLS_tells_strangers_nothing_and_takes_commands_from_elsewhere()
    {
        await using CloudflareEmulator cloud = await Alone.StartCloudAsync();
        using var files = new FleetFiles(cloud);
        string certificate = SelfSigned.Write(files.Root, "api", "n1", "127.0.0.1");
        files.Edit(root =>
        {
            root["api"]!["open"] = false;
            root["api"]!["certificate"] = certificate;
            root["api"]!["key"] = Path.ChangeExtension(certificate, "key");
        });
        using ProgramRun run = files.Serve();
        await Eventually.HoldsAsync(async () => (await ProgramRun.RunAsync("status", "--config", files.Config)).ExitCode == 0, "on the server itself root needs no token");

        var api = new UriBuilder(files.Api) { Scheme = "https" }.Uri;
        using var trusting = new HttpClientHandler { ServerCertificateCustomValidationCallback = (_, shown, _, _) => shown!.Subject == "CN=n1" };
        using var http = new HttpClient(trusting);
        foreach (string path in (string[])["api/v1/status", "api/v1/events", "metrics", "api/v1/users/"])
        {
            using HttpResponseMessage answer = await http.GetAsync(new Uri(api, path), HttpCompletionOption.ResponseHeadersRead);
            Assert.That(answer.StatusCode, Is.EqualTo(HttpStatusCode.Unauthorized), path);
        }

        string token = (await ProgramRun.RunAsync("tokens", "add", "laptop", "--scope", "operate", "--config", files.Config)).Output[0];
        ProgramResult stranger = await FromElsewhereAsync("SSL_CERT_FILE=/dev/null", "drain", "n1");
        Assert.That(stranger.ExitCode, Is.Not.Zero, "a server that can't show who it is gets no token");
        ProgramResult drained = await FromElsewhereAsync($"SSL_CERT_FILE={certificate}", "drain", "n1");
        drained.Require();
        ProgramResult status = await FromElsewhereAsync($"SSL_CERT_FILE={certificate}", "status", "--api", api.ToString());
        Assert.That(status.Text, Does.Contain("drained"), status.ErrorText);
        status = await FromElsewhereAsync($"SSL_CERT_FILE={certificate}", "status");
        Assert.That(status.Text, Does.Contain("drained"), status.ErrorText);

        async Task<ProgramResult> FromElsewhereAsync(string trust, params string[] arguments)
        {
            return await ProgramRun.RunCommandAsync([trust, $"NEXALOAK_API={api}", $"NEXALOAK_TOKEN={token}", .. ProgramRun.Nexaloak, .. arguments]);
        }
    }
}
