using System.Net;
using System.Runtime.Versioning;
using NexaLoak.Orchestrator;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Vpn;

/// <summary>When a service gets another configuration, and which one it has after its node was killed.</summary>
[Parallelizable(ParallelScope.All)]
[UnsupportedOSPlatform("windows")]
public sealed class VpnConfigControllerTests
{
    private const string Engine = "echo V2Ray 4.34.0";
    private const string Last = "{}";

    [Test]
    public async Task An_address_that_the_machine_gets_later_is_closed_to_users_by_one_restart()
    {
        using var engine = new Script(Engine);
        FakeLog log = Fleet(out FakeRaft raft);
        await using var node = new KeptService(engine, raft, log);
        await node.StartAsync();
        await node.Time.AdvanceUntilAsync(() => node.Reporter.Report.DocumentVersion == 1, "the document is in use");

        IReadOnlyList<IPAddress> later = [IPAddress.Parse("2001:db8::7")];
        node.Addresses = later;
        await node.Time.AdvanceUntilAsync(() => node.Host.Starts.Count == 2, "the service is started anew");
        Assert.That(node.Host.Starts[1], Does.Contain("2001:db8::7/128"));

        node.Addresses = [];
        await node.Time.AdvanceSlowlyAsync(TimeSpan.FromMinutes(1));
        node.Addresses = later;
        await node.Time.AdvanceSlowlyAsync(TimeSpan.FromMinutes(1));
        Assert.That(node.Host.Starts, Has.Count.EqualTo(2), "it comes and goes");
    }

    [Test]
    public async Task A_node_that_is_told_to_stop_does()
    {
        using var engine = new Script(Engine);
        FakeLog log = Fleet(out FakeRaft raft);
        var node = new KeptService(engine, raft, log, TimeProvider.System);
        await node.StartAsync();
        await node.Time.AdvanceUntilAsync(() => node.Reporter.Report.DocumentVersion == 1, "the document is in use");
        await Task.Run(async () => await node.DisposeAsync()).WaitAsync(Eventually.Limit);
    }

    [Test]
    public async Task A_node_that_dies_while_a_configuration_is_on_trial_goes_back_to_the_last()
    {
        using var engine = new Script(Engine);
        FakeLog log = Fleet(out FakeRaft raft);
        await using (var first = new KeptService(engine, raft, log))
        {
            File.WriteAllText(first.Host.File, Last);
            await first.StartAsync();
            await Eventually.Holds(() => first.Host.Starts is [.., var newest] && newest != Last, "the document is on trial");
        }

        var alone = new FakeRaft(new FakeLog());
        await using (var next = new KeptService(engine, alone, log))
        {
            await next.StartAsync();
            await Eventually.Holds(() => next.Host.Starts.Count > 0, "the service runs without a leader");
            Assert.That(next.Host.Starts, Is.EqualTo([Last]));
        }

        await using var last = new KeptService(engine, raft, log);
        await last.StartAsync();
        await last.Time.AdvanceUntilAsync(() => last.Reporter.Report.DocumentVersion == 1, "the document gets another trial");
        Assert.That(File.ReadAllText(last.Host.File), Is.Not.EqualTo(Last));
    }

    [Test]
    public async Task A_configuration_that_fails_is_taken_back_however_long_the_restart_takes()
    {
        using var engine = new Script(Engine);
        FakeLog log = Fleet(out FakeRaft raft);
        await using var node = new KeptService(engine, raft, log);
        var start = new TaskCompletionSource();
        node.Host.OnStart = configuration => configuration == Last ? Task.CompletedTask : start.Task;
        File.WriteAllText(node.Host.File, Last);
        await node.StartAsync();
        await Eventually.Holds(() => node.Host.Starts is [.., not Last], "the restart has begun");

        await node.Time.AdvanceSlowlyAsync(TimeSpan.FromMinutes(1));
        Assert.That(node.Reporter.Report.DocumentVersion, Is.Zero, "nothing has run by it yet");
        start.SetException(new OperatorException("The port is taken."));
        await Eventually.Holds(() => node.Host.Starts is [.., Last], "the service has the last configuration again");
    }

    [Test]
    public async Task A_configuration_that_failed_during_an_outage_is_applied_after_it()
    {
        using var engine = new Script(Engine);
        FakeLog log = Fleet(out FakeRaft raft);
        await using var node = new KeptService(engine, raft, log);
        node.Host.Exits = _ => true;
        File.WriteAllText(node.Host.File, Last);
        await node.StartAsync();
        await Eventually.Holds(() => node.Reporter.Report.DocumentError.Length > 0 && node.Host.Starts[^1] == Last, "both have failed");

        node.Host.Exits = _ => false;
        await node.Time.AdvanceUntilAsync(() => node.Reporter.Report is { DocumentVersion: 1, DocumentError: "" }, "it is in use");
    }

    [Test]
    public async Task A_configuration_that_failed_does_not_interrupt_a_running_engine_again()
    {
        using var engine = new Script(Engine);
        FakeLog log = Fleet(out FakeRaft raft);
        await using var node = new KeptService(engine, raft, log);
        node.Host.Exits = configuration => configuration != Last;
        File.WriteAllText(node.Host.File, Last);
        await node.StartAsync();
        await Eventually.Holds(() => node.Host.Starts is [.., not Last, Last], "it has gone back");

        await node.Time.AdvanceUntilAsync(
            () => engine.Calls.Count(call => call.Contains("vpn-test-", StringComparison.Ordinal)) > 2, "it was considered again");
        Assert.That(node.Host.Starts, Has.One.Not.EqualTo(Last));
    }

    [Test]
    public async Task The_trial_of_an_engine_that_starts_slowly_lasts_until_it_can_have_failed()
    {
        using var engine = new Script($"""
            case "$*" in *vpn-test-*) until [ -e "$folder/loaded" ]; do sleep 0.05; done ;; esac
            {Engine}
            """);
        FakeLog log = Fleet(out FakeRaft raft);
        await using var node = new KeptService(engine, raft, log);
        await node.StartAsync();
        await Eventually.Holds(() => engine.Calls.Any(call => call.Contains("vpn-test-", StringComparison.Ordinal)), "the test has begun");
        node.Time.Advance(TimeSpan.FromSeconds(10));
        File.WriteAllText(Path.Combine(engine.Folder, "loaded"), "");
        await Eventually.Holds(() => node.Host.Starts.Count == 1, "the trial has begun");

        await node.Time.AdvanceSlowlyAsync(TimeSpan.FromSeconds(13));

        Assert.That(node.Reporter.Report.DocumentVersion, Is.Zero, "the engine has only just begun to listen");
        await node.Time.AdvanceUntilAsync(() => node.Reporter.Report.DocumentVersion == 1, "the trial ends");
    }

    private static FakeLog Fleet(out FakeRaft raft)
    {
        var log = new FakeLog();
        raft = new FakeRaft(log);
        raft.Lead(1);
        log.Send(FleetBuilder.Agree());
        log.Send(new Command { SetVpnConfiguration = new SetVpnConfiguration { Document = V2Ray.Document().ToString() } });
        return log;
    }
}
