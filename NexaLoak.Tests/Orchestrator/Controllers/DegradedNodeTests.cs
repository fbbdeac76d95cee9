using NexaLoak.Orchestrator.Demo.Emulators.Cloudflare;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Controllers;

/// <summary>What an operator sees of a real failure in the real program.</summary>
[Parallelizable]
[Long]
internal sealed class DegradedNodeTests
{
    [Test]
    public async Task A_missing_certificate_file_degrades_the_node_and_does_not_stop_it()
    {
        await using CloudflareEmulator cloud = await Alone.StartCloudAsync();
        using var files = new FleetFiles(cloud);
        using ProgramRun node = files.Serve();
        await files.WaitForLeaderAsync();

        File.Move(Path.Combine(files.Fleet, "n1", "node.crt"), Path.Combine(files.Root, "node.crt"));

        await Eventually.Holds(() => node.HasExited || node.Output.Any(IsFailure), "the failure is logged");
        Assert.That(node.Output.First(IsFailure), Does.Contain("FileNotFoundException").And.Contain(" at NexaLoak.Orchestrator."));
        ProgramResult status = await ProgramRun.RunAsync("status", "--verbose", "--api", files.Api.ToString());
        Assert.That(status.Output, Has.Some.StartsWith("degraded: ServerDescriber on n1 since "));
        using var http = new HttpClient { BaseAddress = files.Api };
        Assert.That(
            await http.GetStringAsync("metrics"),
            Does.Match("nexaloak_controller_failures_total{controller=\"ServerDescriber\"} [1-9]")
        );
        Assert.That(await node.TerminateAsync(), Is.Zero);

        static bool IsFailure(string line) => line.Contains("ServerDescriber failed", StringComparison.Ordinal);
    }
}
