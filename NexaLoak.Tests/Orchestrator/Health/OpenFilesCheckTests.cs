using NexaLoak.Orchestrator.Features.Health.Checks;
using NexaLoak.Orchestrator.Features.Vpn.Connections;
using NexaLoak.Orchestrator.Processes;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Health;

/// <summary>A process with 99 open files.</summary>
[Parallelizable]
public sealed class OpenFilesCheckTests
{
    [TestCase(100, true)]
    [TestCase(128, false)]
    [TestCase(1024, false)]
    public async Task Only_a_limit_that_is_nearly_reached_is_reported(int limit, bool isReported)
    {
        using var launcher = new ChildLauncher();
        string script = $"""ulimit -n {limit}; for n in $(seq 3 98); do eval "exec $n</dev/null"; done; echo ready; exec sleep 600""";
        await using ChildProcess engine = await launcher.StartAsync("The engine", ["bash", "-c", script]);
        await Eventually.Holds(() => engine.LastLines.Contains("ready"), "the files are open");

        var open = new ChildConnections(engine, ChildConnections.ReadPorts("{}"), TimeProvider.System);
        Assert.That(OpenFilesCheck.Run(engine.Pid, open.CountOpenFiles), isReported ? Does.Contain("limit of 100 open files") : Is.Empty);

        await engine.KillAsync();
        Assert.That(OpenFilesCheck.Run(engine.Pid, open.CountOpenFiles), Is.Empty);
    }
}
