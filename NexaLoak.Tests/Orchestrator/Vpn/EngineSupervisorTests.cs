using System.Runtime.Versioning;
using Microsoft.Extensions.Logging.Abstractions;
using NexaLoak.Orchestrator;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Features.Vpn.Running;
using NexaLoak.Orchestrator.Fleet.Monitoring.Vitals;
using NexaLoak.Orchestrator.Fleet.Vpn;
using NexaLoak.Orchestrator.Processes;
using NexaLoak.Orchestrator.Xray.Config;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Vpn;

/// <summary>When a service is started, and by whom.</summary>
[Parallelizable(ParallelScope.All)]
[UnsupportedOSPlatform("windows")]
public sealed class EngineSupervisorTests
{
    private const string Unit = "vpn.service";

    // Active once it was restarted, for as long as the file is there. Refuses starts while "limited" is there.
    private const string SystemCtl = """
        case "$1" in
            reset-failed) rm "$folder/limited" ;;
            restart) [ ! -e "$folder/broken" ] && [ ! -e "$folder/limited" ] || { echo "Job failed."; exit 1; }; touch "$folder/active" ;;
            is-active) [ -e "$folder/active" ] || { echo inactive; exit 3; }; echo active ;;
        esac
        """;

    [Test]
    public void The_wait_grows_while_the_service_ends_soon()
    {
        var delay = new RestartDelay(longest: TimeSpan.FromMinutes(1));

        Assert.That(Enumerable.Range(0, 8).Select(_ => delay.After(TimeSpan.FromSeconds(5)).TotalSeconds), Is.EqualTo([1, 2, 4, 8, 16, 32, 60, 60]));
        Assert.That(delay.After(TimeSpan.FromMinutes(2)).TotalSeconds, Is.EqualTo(1));
        Assert.That(delay.After(TimeSpan.Zero).TotalSeconds, Is.EqualTo(2));
    }

    [TestCase(true)]
    [TestCase(false)]
    public async Task A_unit_that_ends_is_started_again_unless_the_operator_does_that(bool restarts)
    {
        using var script = new Script(SystemCtl);
        using var launcher = new ChildLauncher();
        var time = new ManualTimeProvider();
        VpnSettings settings = new(443) { Run = VpnRun.Unit, Unit = Unit, File = Path.Combine(script.Folder, "config.json"), Restart = restarts };
        var reporter = new VpnReporter(settings);
        await using var host = new UnitHost(settings, launcher, time, NullLogger<UnitHost>.Instance, script.Program);
        using var keeper = new EngineSupervisor(settings, host, reporter, time, NullLogger<EngineSupervisor>.Instance);
        await keeper.StartAsync(CancellationToken.None);
        int Starts() => script.Calls.Count(call => call == $"restart -- {Unit}");

        keeper.Start();
        await Eventually.Holds(() => reporter.Report.State is VpnServiceState.Running, "the unit runs");
        File.Delete(Path.Combine(script.Folder, "active"));
        await time.AdvanceUntilAsync(() => reporter.Report.Error.Contains("is inactive", StringComparison.Ordinal) || Starts() > 1, "its end is noticed");
        if (!restarts)
        {
            await time.AdvanceSlowlyAsync(TimeSpan.FromMinutes(2));
            Assert.That(Starts(), Is.EqualTo(1));
            keeper.Restart();
        }

        await time.AdvanceUntilAsync(() => Starts() == 2 && reporter.Report.State is VpnServiceState.Running, "it was started again");
        Assert.That(reporter.Report.Error, Is.Empty);
        await keeper.StopAsync(CancellationToken.None);
        Assert.That(File.Exists(Path.Combine(script.Folder, "active")), Is.True, "the unit outlives the node");
    }

    [Test]
    public async Task A_unit_that_runs_is_left_alone_until_it_gets_another_configuration()
    {
        using var script = new Script(SystemCtl);
        using var launcher = new ChildLauncher();
        VpnSettings settings = new(443) { Run = VpnRun.Unit, Unit = Unit, File = Path.Combine(script.Folder, "config.json") };
        var reporter = new VpnReporter(settings);
        await using UnitHost host = HostOf(settings, launcher, script);
        using var keeper = new EngineSupervisor(settings, host, reporter, TimeProvider.System, NullLogger<EngineSupervisor>.Instance);
        File.WriteAllText(Path.Combine(script.Folder, "active"), "");
        await keeper.StartAsync(CancellationToken.None);

        keeper.Start();
        await Eventually.Holds(() => reporter.Report.State is VpnServiceState.Running, "the unit runs");
        Assert.That(script.Calls, Has.None.StartsWith("restart"));

        File.WriteAllText(Path.Combine(script.Folder, "broken"), "");
        keeper.Restart();
        await Eventually.Holds(() => reporter.Report.Error.Contains($"systemd can't start {Unit}: Job failed.", StringComparison.Ordinal), "it can't be started");
        await keeper.StopAsync(CancellationToken.None);
    }

    [TestCase(false, "The port is taken.", TestName = "A_trial_learns_of_its_end_also_when_somebody_else_asks_for_a_restart")]
    [TestCase(true, null, TestName = "A_trial_does_not_wait_for_a_service_that_an_operator_has_stopped")]
    public async Task A_trial(bool isHeld, string? end)
    {
        using var folder = new TempDirectory();
        var time = new ManualTimeProvider();
        VpnSettings settings = new(443) { Run = VpnRun.Child };
        await using var host = new FakeHost(folder.Path) { OnStart = _ => throw new OperatorException("The port is taken.") };
        using var keeper = new EngineSupervisor(settings, host, new VpnReporter(settings), time, NullLogger<EngineSupervisor>.Instance);
        File.WriteAllText(host.File, "{}");

        keeper.Hold(isHeld);
        Task<string?> trial = keeper.TryOutAsync(TimeSpan.FromSeconds(3), CancellationToken.None);
        keeper.Restart();
        await keeper.StartAsync(CancellationToken.None);

        await time.AdvanceUntilAsync(() => trial.IsCompleted, "the trial is over");
        Assert.That(await trial, Is.EqualTo(end));
        await keeper.StopAsync(CancellationToken.None);
    }

    [Test]
    public async Task An_operators_stop_explains_failed_checks_until_they_have_run_again()
    {
        using var folder = new TempDirectory();
        var time = new ManualTimeProvider();
        VpnSettings settings = new(443) { Run = VpnRun.Child };
        var reporter = new VpnReporter(settings);
        await using var host = new FakeHost(folder.Path);
        using var supervisor = new EngineSupervisor(settings, host, reporter, time, NullLogger<EngineSupervisor>.Instance);
        File.WriteAllText(host.File, "{}");
        supervisor.Hold(true);
        await supervisor.StartAsync(CancellationToken.None);
        await Eventually.Holds(() => reporter.Report.ProcessError.Length > 0, "it is stopped");

        supervisor.Hold(false);
        await Eventually.Holds(() => reporter.Report.State is VpnServiceState.Running, "it runs");

        Assert.That(EngineErrors.Of(reporter.Report).Exit, Does.Contain("is starting again"));
        await time.AdvanceUntilAsync(() => EngineErrors.Of(reporter.Report).Exit.Length == 0, "the stop is forgotten");
        await supervisor.StopAsync(CancellationToken.None);
    }

    [Test]
    public async Task An_unexpected_exception_fails_the_trial_and_the_start_is_retried()
    {
        using var folder = new TempDirectory();
        var time = new ManualTimeProvider();
        VpnSettings settings = new(443) { Run = VpnRun.Child };
        var reporter = new VpnReporter(settings);
        await using var host = new FakeHost(folder.Path) { OnStart = _ => throw new InvalidOperationException() };
        using var supervisor = new EngineSupervisor(settings, host, reporter, time, NullLogger<EngineSupervisor>.Instance);
        File.WriteAllText(host.File, "{}");
        await supervisor.StartAsync(CancellationToken.None);

        Assert.That(
            await supervisor.TryOutAsync(TimeSpan.FromSeconds(3), CancellationToken.None).WaitAsync(Eventually.Limit),
            Does.Contain(nameof(InvalidOperationException)));

        host.OnStart = _ => Task.CompletedTask;
        await time.AdvanceUntilAsync(() => reporter.Report.State is VpnServiceState.Running, "the service runs");
        Assert.That(host.Starts, Has.Count.EqualTo(2));
        await supervisor.StopAsync(CancellationToken.None);
    }

    [Test]
    public async Task Repeated_crashes_stay_in_the_status_until_a_new_config_is_tried()
    {
        using var folder = new TempDirectory();
        var time = new ManualTimeProvider();
        VpnSettings settings = new(443) { Run = VpnRun.Child };
        await using var host = new FakeHost(folder.Path);
        host.OnRun = token => Task.Delay(host.Starts.Count <= 2 ? TimeSpan.FromSeconds(15) : Timeout.InfiniteTimeSpan, time, token);
        using var supervisor = new EngineSupervisor(settings, host, new VpnReporter(settings), time, NullLogger<EngineSupervisor>.Instance);
        File.WriteAllText(host.File, "{}");
        await supervisor.StartAsync(CancellationToken.None);
        supervisor.Start();
        await time.AdvanceUntilAsync(() => supervisor.Runs == 3, "it runs after two crashes");
        supervisor.RestartHung();
        await Eventually.Holds(() => supervisor.Runs == 4, "it runs after a hang");

        supervisor.Restart();
        await Eventually.Holds(() => supervisor.Runs == 5, "the node has restarted it");
        Assert.That(supervisor.Health.DegradedSince, Is.Not.Null);

        await supervisor.TryOutAsync(TimeSpan.Zero, CancellationToken.None);
        Assert.That(supervisor.Health.DegradedSince, Is.Null);
        await supervisor.StopAsync(CancellationToken.None);
    }

    [Test]
    public async Task A_unit_that_ended_too_often_can_be_started()
    {
        using var script = new Script(SystemCtl);
        using var launcher = new ChildLauncher();
        await using UnitHost host = HostOf(new VpnSettings(443) { Unit = Unit }, launcher, script);
        File.WriteAllText(Path.Combine(script.Folder, "limited"), "");

        await host.StartAsync(CancellationToken.None);

        Assert.That(await host.IsRunningAsync(CancellationToken.None), Is.True);
    }

    [Test]
    public async Task What_the_operator_wrote_for_a_unit_is_kept_as_it_was()
    {
        const UnixFileMode ForGroup = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead;
        using var script = new Script(SystemCtl);
        using var launcher = new ChildLauncher();
        string file = Path.Combine(script.Folder, "config.json");
        await using UnitHost host = HostOf(new VpnSettings(443) { File = file }, launcher, script);
        byte[] byHand = [0xEF, 0xBB, 0xBF, .. "{} // by hand"u8];
        File.WriteAllBytes(file, byHand);
        File.SetUnixFileMode(file, ForGroup);

        await host.ConfigureAsync("""{ "tag": "nexaloak-blocked" }""", CancellationToken.None);
        await host.ConfigureAsync("two", CancellationToken.None);
        await host.ConfigureAsync("three", CancellationToken.None);

        Assert.That(File.ReadAllBytes($"{file}.original"), Is.EqualTo(byHand));
        Assert.That(File.GetUnixFileMode($"{file}.original"), Is.EqualTo(ForGroup));
    }

    [Test]
    public async Task What_nexaloak_wrote_for_a_unit_before_is_not_taken_for_the_operators()
    {
        using var script = new Script(SystemCtl);
        using var launcher = new ChildLauncher();
        string file = Path.Combine(script.Folder, "config.json");
        await using UnitHost host = HostOf(new VpnSettings(443) { File = file }, launcher, script);
        File.WriteAllText(file, """{ "tag": "nexaloak-blocked" }""");

        await host.ConfigureAsync("{}", CancellationToken.None);

        Assert.That(File.Exists($"{file}.original"), Is.False);
    }

    [Test]
    public async Task Who_could_read_a_units_configuration_can_read_the_next()
    {
        const UnixFileMode ForAll = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead | UnixFileMode.OtherRead;
        using var script = new Script(SystemCtl);
        using var launcher = new ChildLauncher();
        string file = Path.Combine(script.Folder, "config.json");
        await using UnitHost host = HostOf(new VpnSettings(443) { File = file }, launcher, script);

        await host.ConfigureAsync("one", CancellationToken.None);
        Assert.That(File.GetUnixFileMode(file), Is.EqualTo(UnixFileMode.UserRead | UnixFileMode.UserWrite));

        File.SetUnixFileMode(file, ForAll);
        await host.ConfigureAsync("two", CancellationToken.None);
        Assert.That(File.GetUnixFileMode(file), Is.EqualTo(ForAll));
        Assert.That(File.ReadAllText(file), Is.EqualTo("two"));
    }

    private static UnitHost HostOf(VpnSettings settings, ChildLauncher launcher, Script systemCtl) =>
        new(settings, launcher, TimeProvider.System, NullLogger<UnitHost>.Instance, systemCtl.Program);
}
