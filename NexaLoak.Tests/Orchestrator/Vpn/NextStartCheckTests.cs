using System.Net;
using System.Runtime.Versioning;
using Microsoft.Extensions.Logging.Abstractions;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Features.Vpn.Connections;
using NexaLoak.Orchestrator.Features.Vpn.Engines;
using NexaLoak.Orchestrator.Features.Vpn.Running;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Processes;
using NexaLoak.Tests.Orchestrator.Vpn.Rollouts;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Vpn;

/// <summary>The files of a running engine change, so that its next start would fail.</summary>
[Parallelizable(ParallelScope.All)]
[UnsupportedOSPlatform("windows")]
internal sealed class NextStartCheckTests
{
    private static readonly TimeSpan Pass = TimeSpan.FromSeconds(30);

    [TestCase("mv own.pem own.old", "mv own.old own.pem", "own.pem", true)]
    [TestCase("echo '#!/bin/sh' >$1.new; chmod +x $1.new; cp $1 good; mv $1.new $1", "mv good $1", "does not identify itself", false)]
    [Long]
    public async Task A_damaged_file_is_reported_until_it_is_repaired(string damage, string repair, string cause, bool hasDataPlane)
    {
        V2Ray.Require();
        using var engine = new Script(
            $"""
            echo "$1" >>"$folder/calls"
            exec {V2Ray.Program} "$@"
            """
        );
        using var launcher = new ChildLauncher();
        await using var plane = new LocalDataPlane();
        var (time, settings, host) = (
            new ManualTimeProvider(),
            new VpnSettings(443) { Program = engine.Program },
            new FakeHost(engine.Folder)
        );
        await WriteFilesAsync(host, engine.Folder);
        var reporter = new VpnReporter(settings);
        reporter.OnRunning();
        using var supervisor = new EngineSupervisor(settings, host, reporter, time, NullLogger<EngineSupervisor>.Instance);
        using var check = new NextStartCheck(
            host,
            supervisor,
            new EngineShelf(settings, new VpnSite("n1", IPAddress.Loopback, engine.Folder, engine.Folder, []), launcher, new FleetState()),
            new EngineLoad(new OpenSessions(time, NullLogger<OpenSessions>.Instance), time, NullLogger<EngineLoad>.Instance),
            reporter,
            launcher,
            time,
            NullLogger<NextStartCheck>.Instance,
            hasDataPlane ? plane.Client : null
        );
        await check.StartAsync(CancellationToken.None);
        await time.AdvanceUntilAsync(() => File.ReadLines($"{engine.Folder}/calls").Contains("-test"), "the config is tested");
        Assert.That(check.Health.DegradedSince, Is.Null);

        await ChangeAsync(damage);
        await Eventually.Holds(() => check.Health.DegradedSince is not null, "the next pass reports it");
        Assert.That(reporter.Report.RestartError, Does.Contain(cause));

        await ChangeAsync(repair);
        await Eventually.Holds(() => check.Health.DegradedSince is null, "the next pass withdraws it");
        Assert.That(reporter.Report.RestartError, Is.Empty);
        await check.StopAsync(CancellationToken.None);

        async Task ChangeAsync(string script)
        {
            await ProgramRun.CheckAsync("sh", "-ec", $"cd {engine.Folder}; {script}", "sh", engine.Program);
            time.Advance(Pass);
        }
    }

    [Test]
    public void The_status_names_the_cause_at_once()
    {
        NodeView view = RolloutLog.LeaderView;
        view = view with
        {
            Degraded = view.Degraded.Add(nameof(NextStartCheck), view.NowUnixMs),
            Vpn = view.Vpn with { RestartError = "The key is missing." },
        };

        Verdict verdict = ControllerFindings.Of(RolloutLog.Create(1).State.View.Fleet, view).Single();

        Assert.That(
            (verdict.Level, verdict.Headline, verdict.You),
            Is.EqualTo((VerdictLevel.NeedsYou, "The VPN engine of n1 would not start again", "Fix the cause: The key is missing."))
        );
    }

    private static async Task WriteFilesAsync(FakeHost host, string folder)
    {
        await File.WriteAllTextAsync($"{folder}/calls", "");
        await File.WriteAllTextAsync($"{folder}/own.pem", SelfSigned.Pem("test", "vpn.example.com"));
        await File.WriteAllTextAsync(
            host.File,
            $$"""
            {
              "inbounds": [{
                "port": 443, "protocol": "socks",
                "streamSettings": {
                  "security": "tls",
                  "tlsSettings": { "certificates": [{ "certificateFile": "{{folder}}/own.pem", "keyFile": "{{folder}}/own.pem" }] }
                }
              }],
              "outbounds": [{ "protocol": "freedom" }]
            }
            """
        );
    }
}
