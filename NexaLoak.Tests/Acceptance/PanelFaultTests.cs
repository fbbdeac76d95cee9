using NUnit.Framework;

namespace NexaLoak.Tests.Acceptance;

/// <summary>A takeover that fails or is interrupted leaves the customers served.</summary>
[Acceptance]
[FaultCampaign]
[Parallelizable(ParallelScope.All)]
public sealed class PanelFaultTests
{
    private const int Killed = 137;

    [TestCase("3x-ui")]
    [TestCase("marzban")]
    public async Task After_a_kill_at_each_step_customers_are_served_and_the_same_command_finishes(string kind)
    {
        await using World world = await World.StartAsync();
        using PanelServer panel = await PanelServer.InstallAsync(world, kind);
        string[] before = ["1/9", "2/9", "3/9", "4/9", "5/9", "accepts the config", "taking its ports"];
        foreach (string line in (string[])[.. before, "the fleet serves", "6/9", "7/9", "8/9", "9/9"])
        {
            ProgramResult run = await panel.Workstation.TryAsync(
                $"""
                : >log
                {PanelServer.Command} >>log 2>&1 &
                until grep -qF '{line}' log || ! kill -0 $!; do sleep 0.02; done
                sleep {(before.Contains(line) ? "0.5" : "0")}
                kill -KILL $! || true
                cat log
                wait $!
                """
            );

            Assert.That(run.ExitCode, Is.EqualTo(Killed), run.Text);
            world.Report($"{kind} killed after: {run.Text.TrimEnd().Split('\n')[^1].Trim()}");
            await panel.Workstation.WaitAsync("! pgrep -x ssh");
            await panel.Server.RunAsync("flock /run/nexaloak-up.lock true");
            await panel.WaitForOwnerAsync(isFleet: !before.Contains(line));
            await panel.AssertServedByAsync(panel.Server);
        }

        await panel.Workstation.RunAsync(PanelServer.Command);
        await panel.AssertServedByAsync(panel.Server);
        await panel.Workstation.WaitForStatusAsync("All well");
    }

    [Test]
    public async Task A_failed_test_and_a_power_cut_during_the_handover_bring_the_panel_back()
    {
        await using World world = await World.StartAsync();
        using PanelServer panel = await PanelServer.InstallAsync(world, "3x-ui");

        // Only root, as which the panel runs, reaches the REALITY target.
        await panel.Server.RunAsync("ip rule add to 11.0.0.80 ipproto 6 dport 443 uidrange 1-65000 prohibit");
        Assert.That((await panel.Workstation.TryAsync(PanelServer.Command)).ErrorText, Does.Contain("3x-ui serves again"));
        await panel.WaitForOwnerAsync(isFleet: false);
        await panel.AssertServedByAsync(panel.Server);

        Task<ProgramResult> second = panel.Workstation.TryAsync(PanelServer.Command);
        await panel.WaitForOwnerAsync(isFleet: true);
        await panel.Server.CutPowerAsync();
        await panel.Server.BootAsync();
        Assert.That((await second).ExitCode, Is.Not.Zero);
        await panel.AssertServedByAsync(panel.Server);

        await panel.Workstation.RunAsync(PanelServer.Command);
        await panel.WaitForOwnerAsync(isFleet: true);
        await panel.AssertServedByAsync(panel.Server);
    }

    [Test]
    public async Task After_half_a_return_the_panel_stays_the_reference_also_for_users()
    {
        await using World world = await World.StartAsync();
        using PanelServer panel = await PanelServer.InstallAsync(world, "3x-ui");
        await panel.Workstation.RunAsync($"{PanelServer.Command}; nexaloak users remove anna");
        await panel.Server.RunAsync("rm /etc/nexaloak/panel-replaced; systemctl enable --now x-ui");

        ProgramResult run = await panel.Workstation.TryAsync($"{PanelServer.Command} --force");

        Assert.That(run.ErrorText, Does.Contain("The fleet still has the ports"));
        await panel.Server.RunAsync("nexaloak vpn stop n1; sleep 2; systemctl restart x-ui");
        await panel.Workstation.WaitForStatusAsync("If you have gone back to your panel");
        await panel.Workstation.RunAsync($"{PanelServer.Command} --force");
        await panel.WaitForOwnerAsync(isFleet: true);
        await panel.AssertServedByAsync(panel.Server);
    }

    [Test]
    public async Task A_damaged_database_is_reported_with_the_other_obstacles_and_changes_nothing()
    {
        await using World world = await World.StartAsync();
        using PanelServer panel = await PanelServer.InstallAsync(world, "3x-ui");
        await panel.Server.RunAsync("mv /etc/x-ui /etc/x-ui.open; mkdir /etc/x-ui; head -c 5000 /etc/x-ui.open/x-ui.db >/etc/x-ui/x-ui.db");

        ProgramResult run = await panel.Workstation.TryAsync($"sed -i 's/./a/g' token; {PanelServer.Command}");

        Assert.That(run.ErrorText, Does.Contain("2 problems").And.Contain("x-ui.db").And.Contain("token"));
        await panel.Server.RunAsync("test ! -e /usr/bin/nexaloak");
        Assert.That(await panel.Clients[0].LoadPageAsync(), Is.EqualTo(panel.Server.Address));
    }
}
