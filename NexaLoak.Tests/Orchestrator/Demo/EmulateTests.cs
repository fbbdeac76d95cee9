using System.Net;
using System.Text.Json;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Demo;

public sealed class EmulateTests
{
    [Test]
    public async Task An_emulated_Cloudflare_runs_on_its_own_until_it_is_told_to_stop()
    {
        using ProgramRun run = ProgramRun.Start("emulate", "cloudflare", "--zone", "Example.ORG.", "--token", new string('t', 40), "--json");
        await Eventually.Holds(() => run.Output.Count > 0, "it says where it listens");
        JsonElement ready = JsonElement.Parse(run.Output.First());
        using var http = new HttpClient();
        http.DefaultRequestHeaders.Add("Authorization", $"Bearer {new string('t', 40)}");
        string zones = await http.GetStringAsync(new Uri($"{ready.GetProperty("api").GetString()}zones?name=example.org"));
        string journal = await http.GetStringAsync(ready.GetProperty("journal").GetString());

        Assert.That(JsonElement.Parse(zones).GetProperty("result")[0].GetProperty("name").GetString(), Is.EqualTo("example.org"));
        Assert.That(journal, Does.Contain("/client/v4/zones"));
        Assert.That(IPEndPoint.Parse(ready.GetProperty("dns").GetString()!).Port, Is.Positive);
        Assert.That(await run.TerminateAsync(), Is.Zero, run.ErrorText);
    }

    [TestCase("'x' for --zone is not a fully qualified domain name", 2, "--zone", "x")]
    [TestCase("must be at least 40 letters", 1, "--token", "short")]
    [TestCase("'70000' for --api-port is not a port", 2, "--api-port", "70000")]
    public async Task A_wrong_argument_is_explained(string message, int exitCode, string option, string value)
    {
        ProgramResult result = await ProgramRun.RunAsync("emulate", "cloudflare", option, value);
        Assert.That((result.ExitCode, result.Errors.Count), Is.EqualTo((exitCode, 1)));
        Assert.That(result.Errors[0], Does.StartWith("nexaloak: ").And.Contain(message));
    }
}
