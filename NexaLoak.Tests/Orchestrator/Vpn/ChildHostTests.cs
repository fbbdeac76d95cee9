using System.Globalization;
using System.Net;
using System.Runtime.Versioning;
using Microsoft.Extensions.Logging.Abstractions;
using NexaLoak.Orchestrator.Features.Traffic;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Features.Vpn.Connections;
using NexaLoak.Orchestrator.Features.Vpn.Engines;
using NexaLoak.Orchestrator.Features.Vpn.Running;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Processes;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Vpn;

/// <summary>What becomes of a service that has outlived its node.</summary>
[Parallelizable(ParallelScope.All)]
[UnsupportedOSPlatform("windows")]
public sealed class ChildHostTests
{
    private const string Engine = """
        [ "$1" != -version ] || { echo V2Ray 4.34.0; exit; }
        exec sleep 600
        """;

    [Test]
    public async Task It_ends_before_the_next_one_starts()
    {
        using var engine = new Script(Engine);
        using var launcher = new ChildLauncher();
        await using ChildHost killed = Host(engine, launcher);
        await using ChildHost next = Host(engine, launcher);
        File.WriteAllText(killed.File, "{}");

        await killed.StartAsync(CancellationToken.None);
        Task<string> end = killed.WaitForEndAsync(CancellationToken.None);
        await next.StartAsync(CancellationToken.None);

        Assert.That(await end.WaitAsync(Eventually.Limit), Does.Contain("exited with code 137").And.Contain("memory"));
        Assert.That(await next.IsRunningAsync(CancellationToken.None), Is.True);
    }

    [Test]
    public async Task Another_process_that_has_its_pid_by_now_is_left_alone()
    {
        using var engine = new Script(Engine);
        using var launcher = new ChildLauncher();
        await using ChildProcess other = await launcher.StartAsync("a sleeper", ["/bin/sleep", "600"]);
        await using ChildHost host = Host(engine, launcher);
        await host.StartAsync(CancellationToken.None);

        string record = Path.Combine(engine.Folder, "vpn.pid");
        string[] fields = File.ReadAllText(record).Split(' ');
        fields[0] = other.Pid.ToString(CultureInfo.InvariantCulture);

        // The earlier owner of a PID has started earlier. These two may have started in one clock tick.
        fields[1] = "1";
        File.WriteAllText(record, string.Join(' ', fields));
        await host.StartAsync(CancellationToken.None);

        Assert.That(other.Exited.IsCompleted, Is.False);
    }

    private static ChildHost Host(Script engine, ChildLauncher launcher)
    {
        var site = new VpnSite("n1", IPAddress.Loopback, engine.Folder, engine.Folder, []);
        return new ChildHost(
            site, launcher, new EngineShelf(new VpnSettings(443) { Program = engine.Program }, site, launcher, new FleetState()), new OpenSessions(TimeProvider.System, NullLogger<OpenSessions>.Instance),
            new TrafficMeter(site, new TrafficBook([], 1, _ => { }), TimeProvider.System), new EngineLog(NullLogger<EngineLog>.Instance));
    }
}
