using System.Diagnostics;
using NexaLoak.Orchestrator.Features.Users;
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

        AccessLogPipe.Enlarge(engine.Id);

        await engine.WaitForExitAsync().WaitAsync(Eventually.Limit);
        Assert.That(await engine.StandardOutput.ReadToEndAsync(), Has.Length.EqualTo(400_000));
    }
}
