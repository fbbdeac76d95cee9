using System.Diagnostics;
using NexaLoak.Orchestrator.Features.Vpn.Connections;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Users;

/// <summary>An engine writes its log while nobody reads it.</summary>
[Parallelizable]
public sealed class AccessLogPipeTests
{
    [Test]
    public async Task It_holds_the_lines_of_a_wave()
    {
        using Process engine = Process.Start(new ProcessStartInfo("head", "-c 400000 /dev/zero") { RedirectStandardOutput = true })!;
        using var log = new LogSink();

        AccessLogPipe.Enlarge(engine.Id, log.CreateLogger(""));

        await engine.WaitForExitAsync().WaitAsync(Eventually.Limit);
        Assert.That(await engine.StandardOutput.ReadToEndAsync(), Has.Length.EqualTo(400_000));
        Assert.That(log.Warnings, Is.Empty);
    }

    [Test]
    public async Task A_refusal_is_a_warning()
    {
        string[] withoutPipe = ["-c", "exec cat >/dev/null"];
        using Process engine = Process.Start(
            new ProcessStartInfo("sh", withoutPipe) { RedirectStandardInput = true, RedirectStandardOutput = true }
        )!;
        using StreamWriter input = engine.StandardInput;
        using var log = new LogSink();
        await engine.StandardOutput.ReadToEndAsync().WaitAsync(Eventually.Limit);

        AccessLogPipe.Enlarge(engine.Id, log.CreateLogger(""));

        Assert.That(log.Warnings, Has.One.Contains("fs.pipe-max-size"));
    }
}
