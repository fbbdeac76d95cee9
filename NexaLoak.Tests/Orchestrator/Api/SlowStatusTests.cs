using NexaLoak.Orchestrator.Demo.Emulators.Cloudflare;
using NexaLoak.Tests.Orchestrator.Subscriptions.Matrix;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Api;

[Parallelizable]
[Long]
internal sealed class SlowStatusTests
{
    [Test]
    public async Task The_status_command_waits_for_a_slow_line()
    {
        await using CloudflareEmulator cloud = await Alone.StartCloudAsync();
        using var files = new FleetFiles(cloud);
        using ProgramRun node = files.Serve();
        await Eventually.HoldsAsync(() => Alone.IsServingAsync(files.Api), "the node serves");
        using var line = new LoopbackServer(Alone.FreePort(), ForwardLateAsync);

        ProgramResult status = await ProgramRun.RunAsync("status", "--api", $"127.0.0.1:{line.Port}");

        Assert.That(status.Text, Does.Contain("n1"), status.ErrorText);

        async Task ForwardLateAsync(Stream client, CancellationToken stop)
        {
            await Task.Delay(TimeSpan.FromSeconds(6), stop);
            await LoopbackServer.ForwardAsync(client, files.Api.Port, stop);
        }
    }
}
