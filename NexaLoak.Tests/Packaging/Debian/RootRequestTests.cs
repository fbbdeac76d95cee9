using System.Runtime.Versioning;
using Microsoft.Extensions.Logging.Abstractions;
using NexaLoak.Orchestrator;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Membership.Registration;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Features.Vpn.Running;
using NexaLoak.Orchestrator.Processes;
using NexaLoak.Tests.Orchestrator.Vpn;
using NUnit.Framework;

namespace NexaLoak.Tests.Packaging.Debian;

/// <summary>The node's requests to the root services are carried out, or repeated.</summary>
[UnsupportedOSPlatform("windows")]
[Parallelizable(ParallelScope.All)]
public sealed class RootRequestTests
{
    [Test]
    public void An_upgrade_request_that_a_crash_cut_short_is_repeated()
    {
        using var data = new TempDirectory();
        var installs = new InstallFolder(new InstallFiles(data.Path));
        File.WriteAllText($"{data.Path}/package", "");
        installs.Ask($"{data.Path}/package", "hash", "rollout");
        Assert.That(installs.HasAsked("rollout"), Is.True);

        File.Delete($"{data.Path}/upgrade/request");
        Assert.That(installs.HasAsked("rollout"), Is.False);

        File.WriteAllText($"{data.Path}/upgrade/outcome", "ok 1.0\n");
        Assert.That(installs.HasAsked("rollout"), Is.True);
    }

    [Test]
    public void A_missing_address_is_requested_again_after_a_delay()
    {
        using var data = new TempDirectory();
        var time = new ManualTimeProvider();
        var addresses = new AddressRequests(data.Path, time);
        string request = $"{data.Path}/address/request";
        addresses.Ask("203.0.113.9");
        File.Delete(request);

        addresses.Ask("203.0.113.9");
        Assert.That(request, Does.Not.Exist);

        time.Advance(TimeSpan.FromSeconds(10));
        addresses.Ask("203.0.113.9");
        Assert.That(request, Does.Exist);
        Assert.That(File.ReadAllText($"{data.Path}/address/wanted"), Is.EqualTo("203.0.113.9\n"));
    }

    [Test]
    public void The_newest_address_is_among_the_sixteen_that_the_service_reads()
    {
        using var data = new TempDirectory();
        string[] all = [.. Enumerable.Range(1, 17).Select(i => $"203.0.113.{i}")];

        Array.ForEach(all, new AddressRequests(data.Path, TimeProvider.System).Ask);

        Assert.That(File.ReadAllLines($"{data.Path}/address/wanted"), Is.EqualTo(all[1..]));
    }

    [Test]
    public async Task A_request_that_arrives_while_the_service_runs_stays_pending()
    {
        using var systemctl = new Script("""touch "$folder/request" """);
        var requests = new RootRequests(systemctl.Folder);
        requests.Write("action", "stop\n");
        requests.Submit();

        await ServeAsync(requests, systemctl);

        Assert.That(File.Exists(requests.PathOf("request")), Is.True);
    }

    [TestCase("stop ssh.service\n", "stop -- engine.service", "")]
    [TestCase("mask\n", "", "The action must be restart or stop.")]
    public async Task The_node_chooses_neither_the_unit_nor_another_action(string action, string call, string error)
    {
        using var systemctl = new Script("");
        var requests = new RootRequests(systemctl.Folder);
        requests.Write("action", action);
        requests.Submit();

        await ServeAsync(requests, systemctl);

        Assert.That(string.Concat(systemctl.Calls), Is.EqualTo(call));
        Assert.That(await requests.WaitForAnswerAsync("action", action, TimeSpan.Zero, TimeProvider.System, default), Is.EqualTo(error));
        Assert.That(File.Exists(requests.PathOf("request")), Is.False);
    }

    [TestCase(true, "systemd can't start engine.service: Job failed. See 'journalctl")]
    [TestCase(false, "The node is not root: set up nexaloak-vpn@engine.path")]
    public async Task An_unprivileged_node_reports_why_the_unit_does_not_start(bool isWatched, string error)
    {
        using var ofNode = new Script(isWatched ? """[ "$*" = "is-active -- nexaloak-vpn@engine.path" ]""" : "exit 1");
        using var ofRoot = new Script("""[ "$1" != restart ] || { echo "Job failed." >&2; exit 1; }""");
        using var launcher = new ChildLauncher();
        var requests = new RootRequests(ofRoot.Folder);
        var settings = new VpnSettings(443) { Unit = "engine.service" };
        await using var host = new UnitHost(
            settings, launcher, TimeProvider.System, NullLogger<UnitHost>.Instance, ofNode.Program, requests);

        Task start = host.StartAsync(CancellationToken.None);
        if (isWatched)
        {
            await ServeAsync(requests, ofRoot);
        }

        await Assert.ThatAsync(() => start, Throws.TypeOf<OperatorException>().With.Message.Contains(error));
    }

    private static async Task ServeAsync(RootRequests requests, Script systemctl)
    {
        File.CreateSymbolicLink(Path.Combine(systemctl.Folder, "systemctl"), systemctl.Program);
        await Eventually.Holds(() => File.Exists(requests.PathOf("request")), "the node has submitted its request");
        await DebianPackage.RunAsync(
            "env", $"PATH={systemctl.Folder}:/usr/bin:/bin", $"{DebianPackage.Sources}/control-unit", "engine.service", requests.Directory);
    }
}
