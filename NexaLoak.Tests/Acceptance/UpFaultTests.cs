using NUnit.Framework;

namespace NexaLoak.Tests.Acceptance;

/// <summary><c>nexaloak up</c> with interruptions, other kinds of login, and a growing fleet.</summary>
[Acceptance]
[FaultCampaign]
[Parallelizable(ParallelScope.All)]
public sealed class UpFaultTests
{
    private const int Stages = 9;
    private const int Killed = 137;

    [TestCase(2, false)]
    [TestCase(15, true)]
    public async Task After_a_kill_in_each_stage_the_same_command_finishes(int tenthsOfASecond, bool publishesXray)
    {
        await using World world = await UpFleet.StartWorldAsync();
        UpFleet fleet = await UpFleet.BootAsync(world);
        if (publishesXray)
        {
            await fleet.PublishXrayAsync();
        }

        for (int stage = 1; stage <= Stages; stage++)
        {
            // The kill comes after the delay, or when the next stage begins. The last stage may have little left to do.
            ProgramResult run = await fleet.Workstation.TryAsync(
                $"""
                : >log
                {fleet.Command} >>log 2>&1 &
                until grep -qF '[{stage}/{Stages}]' log || ! kill -0 $!; do sleep 0.05; done
                for _ in $(seq {(stage < Stages ? tenthsOfASecond : 0)}); do grep -qF '[{stage + 1}/{Stages}]' log || sleep 0.1; done
                kill -KILL $! || true
                cat log
                wait $!
                """
            );
            Assert.That(run.ExitCode, Is.EqualTo(Killed), run.Text);
            Assert.That(run.Text, Does.Contain($"[{stage}/{Stages}]"));
            world.Report($"killed after: {run.Text.TrimEnd().Split('\n')[^1].Trim()}");
            await fleet.Workstation.WaitAsync("! pgrep -x ssh");
        }

        string printed = await fleet.Workstation.RunAsync(fleet.Command);

        await fleet.AssertCompleteAsync(FirstFleet.SubscriptionIn(printed));
    }

    [Test]
    public async Task Passphrases_passwords_sudo_and_other_ports_work_and_each_is_asked_once()
    {
        await using World world = await UpFleet.StartWorldAsync();
        UpFleet fleet = await UpFleet.BootAsync(world);
        (Server workstation, Server[] servers) = (fleet.Workstation, fleet.Servers);
        await Task.WhenAll(AddAdminWithKeyAsync(servers[1]), AddAdminWithPasswordAsync(servers[2]));
        await workstation.WriteAsync(
            "askpass",
            """
            #!/bin/sh
            echo "$1" >>/root/prompts
            case "$1" in *passphrase*) echo 'key phrase' ;; *) echo 'pass $word' ;; esac
            """
        );
        await workstation.RunAsync(
            """
            chmod +x askpass
            mv .ssh/id_ed25519 fleet.key
            rm .ssh/config
            ssh-keygen -q -p -P '' -N 'key phrase' -f fleet.key
            """
        );
        const string AskPass = "export SSH_ASKPASS=/root/askpass";
        string command =
            $"{AskPass}; nexaloak up root@{servers[0].Address} admin@{servers[1].Address} admin@{servers[2].Address}:2222 "
            + $"--identity fleet.key {UpFleet.Options}";
        Assert.That((await workstation.TryAsync(command)).ErrorText, Does.Contain("is unknown").And.Contain("--accept-new-host-keys"));

        string printed = await workstation.RunAsync($"{command} --accept-new-host-keys");

        // No release is published here, so this tests the fallback also on a machine with Xray.
        UpFleet.AssertEngine(printed, isXray: false);
        Assert.That(
            await workstation.RunAsync("grep -oE 'passphrase|sudo password|s password' prompts"),
            Is.EqualTo("passphrase\npassphrase\ns password\nsudo password\n")
        );
        await fleet.AssertCompleteAsync(FirstFleet.SubscriptionIn(printed));
        Assert.That(await servers[2].RunAsync("journalctl --output=cat"), Does.Contain("COMMAND=").And.Not.Contain("pass $word"));

        // The last server must still take new logins, and it alone is left for the workstation.
        await Task.WhenAll(servers[..2].Select(server => server.RunAsync("systemctl stop ssh")));
        Assert.That(await workstation.RunAsync($"{AskPass}; cd /; nexaloak users add bob"), Does.Contain("vless://"));
        string page = await workstation.RunAsync(
            $"""
            {AskPass}
            nexaloak dashboard >link 2>&1 &
            until grep -q Ctrl-C link || ! kill -0 $!; do sleep 0.2; done
            curl -fsS "$(grep -o 'http://.*' link)" || cat link
            kill $!
            """
        );
        Assert.That(page, Does.Contain("<html"));
    }

    /// <summary>With an Xray on <c>PATH</c>, the fleet uses it and the REALITY preset.</summary>
    [Test]
    public async Task One_server_is_enough_and_a_second_run_adds_servers()
    {
        await using World world = await UpFleet.StartWorldAsync();
        UpFleet fleet = await UpFleet.BootAsync(world);
        string engine = "";
        if (UpFleet.Xray is { } xray)
        {
            await fleet.Workstation.CopyAsync(xray, "xray");
            engine = "--engine xray";
        }

        string printed = await fleet.Workstation.RunAsync($"nexaloak up root@{fleet.Servers[0].Address} {UpFleet.Options} {engine}");
        UpFleet.AssertEngine(printed, isXray: UpFleet.Xray is not null);
        Uri subscription = FirstFleet.SubscriptionIn(printed);
        await FirstFleet.AssertServesAsync(world, subscription, "n1");

        printed = await fleet.Workstation.RunAsync(fleet.Command);

        Assert.That(FirstFleet.SubscriptionIn(printed), Is.EqualTo(subscription));
        await fleet.AssertCompleteAsync(subscription);
    }

    [Test]
    public async Task With_port_443_taken_the_fleet_and_its_later_servers_use_another()
    {
        await using World world = await UpFleet.StartWorldAsync();
        UpFleet fleet = await UpFleet.BootAsync(world);
        await fleet.PublishXrayAsync();
        await fleet.Servers[0].RunAsync("systemd-run --socket-property=ListenStream=443 --socket-property=Accept=no sleep infinity");
        string first = $"nexaloak up root@{fleet.Servers[0].Address} {UpFleet.Options}";
        Assert.That((await fleet.Workstation.TryAsync(first)).ErrorText, Does.Contain("--vpn-port"));

        Uri subscription = FirstFleet.SubscriptionIn(await fleet.Workstation.RunAsync($"{first} --vpn-port 8443"));
        await fleet.Workstation.RunAsync(fleet.Command);

        Assert.That(subscription.Port, Is.EqualTo(8443));
        await fleet.AssertCompleteAsync(subscription);
    }

    private static Task<string> AddAdminWithKeyAsync(Server server) =>
        server.RunAsync(
            """
            apt-get install -qq sudo
            useradd --create-home admin
            install -D -o admin .ssh/authorized_keys /home/admin/.ssh/authorized_keys
            echo 'admin ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/admin
            """
        );

    private static Task<string> AddAdminWithPasswordAsync(Server server) =>
        server.RunAsync(
            """
            apt-get install -qq sudo
            useradd --create-home --groups sudo --shell /bin/bash admin
            echo 'admin:pass $word' | chpasswd
            printf 'Port 22\nPort 2222\n' >/etc/ssh/sshd_config.d/ports.conf
            ufw allow 2222/tcp
            ufw delete allow 22/tcp
            systemctl restart ssh
            """
        );
}
