using NUnit.Framework;

namespace NexaLoak.Tests.Acceptance;

/// <summary><c>nexaloak up</c> on Debian 12 and 13. All steps share one world, because each world costs minutes.</summary>
[Acceptance]
public sealed class UpTests
{
    // Files with their sizes and times, listeners and firewall rules. Logins and timers write to the pruned paths.
    internal const string DescribeMachine = """
        find /etc /home /opt /root /srv /usr/local /var/cache /var/lib -xdev \
            \( -path /var/lib/systemd -o -path /var/lib/wtmpdb -o -path /var/lib/lastlog \) -prune -o -printf '%p %m %s %T@\n' | sort
        ss -Hltun | awk '{ print $1, $5 }' | sort
        ! command -v ufw >/dev/null || ufw status
        """;

    private const string DescribeDns = $$"""
        get() { curl -fsS -H "Authorization: Bearer $(cat {{World.Files}}/token)" "http://127.0.0.1:8080/client/v4/$1"; }
        get "zones/$(get zones | jq -er '.result[0].id')/dns_records" | jq -ec .result
        """;

    private World _world = null!;
    private UpFleet _fleet = null!;

    [Test]
    public async Task Mistakes_change_nothing_and_then_one_command_creates_a_fleet()
    {
        await using World world = _world = await UpFleet.StartWorldAsync();
        _fleet = await UpFleet.BootAsync(world);
        await AssertRefusalsAsync();

        (_, Uri subscription) = await _fleet.FollowManualAsync();

        await _fleet.AssertCompleteAsync(subscription);
        Assert.That(await _fleet.Servers[2].RunAsync("ufw status"), Does.StartWith("Status: active").And.Contain("22/tcp"));
        await AssertRemoteCommandsAsync();
    }

    private async Task AssertRefusalsAsync()
    {
        (Server workstation, Server last) = (_fleet.Workstation, _fleet.Servers[^1]);
        await workstation.RunAsync(string.Concat(_fleet.Servers.Select(server => $"ssh -n root@{server.Address} true\n")));

        await workstation.WriteAsync("wrong", new string('0', 40));
        await AssertRefusedAsync(_fleet.Command.Replace("file token", "file wrong", StringComparison.Ordinal), "token", "wrong");

        await AssertRefusedAsync($"{_fleet.Command} root@203.0.113.9", "Cannot reach root@203.0.113.9", "Check the address");

        await last.RunAsync("systemd-run --unit=occupant --service-type=notify /usr/sbin/sshd -D -p 443 -o PidFile=none");
        await AssertRefusedAsync(_fleet.Command, $"port 443 on root@{last.Address} is in use by sshd", "use another server");
        await last.RunAsync("systemctl stop occupant");

        Server first = _fleet.Servers[0];
        await first.RunAsync("apt-get install -qq -y iptables; iptables -A INPUT -p tcp --dport 7400 -j REJECT");
        await AssertRefusedAsync(_fleet.Command, $"(root@{first.Address}) fail on TCP port 7400.", "iptables");

        // From here on, only the workstation is refused, which does not need that port.
        await first.RunAsync($"iptables -R INPUT 1 -s {workstation.Address} -p tcp --dport 7400 -j REJECT");

        await last.RunAsync(
            "rm /etc/ssh/ssh_host_*; ssh-keygen -q -t ed25519 -N '' -f /etc/ssh/ssh_host_ed25519_key; systemctl restart ssh"
        );
        string message = await AssertRefusedAsync($"{_fleet.Command} --accept-new-host-keys", "has changed", "'ssh-keygen ");
        await workstation.RunAsync(message.Split('\'')[^2]);
    }

    private async Task<string> AssertRefusedAsync(string command, string cause, string remedy)
    {
        string[][] before = await DescribeWorldAsync();

        ProgramResult result = await _fleet.Workstation.TryAsync(command);

        _world.Report(result.ErrorText.Trim());
        Assert.That(result.ExitCode, Is.EqualTo(1), result.Text);
        Assert.That(result.ErrorText, Does.Match(@"\Anexaloak: .+\n\z").And.Contain(cause).And.Contain(remedy));
        Assert.That(await DescribeWorldAsync(), Is.EqualTo(before));
        return result.ErrorText;
    }

    private async Task<string[][]> DescribeWorldAsync()
    {
        IEnumerable<Task<string>> machines = _fleet.Servers.Append(_fleet.Workstation).Select(one => one.RunAsync(DescribeMachine));
        string[] parts = await Task.WhenAll([.. machines, _world.RunAsync("bash", "-eo", "pipefail", "-c", DescribeDns)]);
        return [.. parts.Select(part => part.Split('\n'))];
    }

    private async Task AssertRemoteCommandsAsync()
    {
        Server workstation = _fleet.Workstation;
        string printed = await _world.FollowAsync("guides/remote-administration.md", "remote-commands");
        Assert.That(printed, Does.Contain("n1").And.Contain("n2").And.Contain("n3"));
        using (VpnClient client = await VpnClient.SubscribeAsync(_world, FirstFleet.SubscriptionIn(printed), _fleet.Servers[1].Address))
        {
            Assert.That(await client.LoadPageAsync(), Is.EqualTo(_fleet.Servers[1].Address));
        }

        string backup = await workstation.RunAsync(
            """
            nexaloak snapshot schedule --key "$(nexaloak snapshot key backup.key)" >/dev/null
            echo hidden | nexaloak secrets set remote >/dev/null
            nexaloak snapshot save fleet.backup >/dev/null
            nexaloak snapshot inspect fleet.backup --key backup.key --json
            """
        );
        Assert.That(backup, Does.Contain("\"remote\"").And.Contain("\"users\":2"));

        await _fleet.Servers[0].CutPowerAsync();
        await workstation.WaitAsync("nexaloak status");
        await workstation.RunAsync("nexaloak users add carol");
        await _fleet.Servers[2].WaitAsync("nexaloak users show carol");
    }
}
