using NUnit.Framework;

namespace NexaLoak.Tests.Acceptance;

/// <summary>The fleet orders empty Debian servers from emulated providers, and sets them up with the script that ships.</summary>
public sealed class ProvisioningTests : FleetFixture
{
    private const string CloudNetwork = "198.18.";
    private const string JoinTokenPrefix = "nexaloak1-";

    // Prints each distinct command line of the world, whose PID namespace includes those of all servers.
    private const string WatchCommandLines = """
        while sleep 0.02; do grep -ahs '' /proc/[0-9]*/cmdline; done | perl -ne '$| = 1; tr/\0/ /; print unless $seen{$_}++'
        """;

    [Test]
    public async Task A_provisioned_server_serves_moves_when_banned_and_is_replaced_when_it_dies()
    {
        string token = (await World.RunAsync("jq", "-r", ".token", $"{World.Files}/clouds.log")).Trim();
        await World.FollowAsync("guides/provisioning-and-autoscaling.md", "cloud-config", ("TOKEN", token));
        string commandLines = await ProvisionAsync();
        var server = new Server(World, "hetzner-1", await WaitForNewAddressAsync());

        await AssertSetUpAsync(server);
        await AssertNoSecretIsExposedAsync(server, token, commandLines);
        await AssertMeshPassesFirewallAsync(server);

        await N1.RunAsync($"nexaloak ban confirm {server.Name}");
        string moved = await WaitForNewAddressAsync(server.Address);
        Assert.That(await server.RunAsync("ip -4 address"), Does.Contain($" {moved}/"), "the same server has the new address");

        await N1.RunAsync("jq '.replaceAfterMinutes = 0' clouds.json >sooner.json; nexaloak clouds sooner.json");
        string list = $"curl -fsS -H 'Authorization: Bearer {token}' https://api.hetzner.cloud/v1/servers";
        string listed = $"\"{server.Address}\"";
        Assert.That(await N1.RunAsync(list), Does.Contain(listed));
        await server.CutPowerAsync();
        await WaitForNewAddressAsync(server.Address, moved);
        await Eventually.UntilAsync(
            () => N1.RunAsync(list), servers => !servers.Contains(listed, StringComparison.Ordinal), "the dead server is deleted");
    }

    /// <summary>Returns the command lines that were seen meanwhile.</summary>
    private async Task<string> ProvisionAsync()
    {
        using ProgramRun watcher = World.Start("sh", "-c", WatchCommandLines);
        await World.FollowAsync("guides/provisioning-and-autoscaling.md", "clouds");
        await N1.RunAsync("nexaloak provision");
        return watcher.Text;
    }

    /// <summary>Waits until DNS has another address of the provider, and loads a page through it.</summary>
    private async Task<string> WaitForNewAddressAsync(params string[] known)
    {
        string address = await Eventually.UntilAsync(
            async () => (await World.ResolveAsync()).Except(known)
                .FirstOrDefault(address => address.StartsWith(CloudNetwork, StringComparison.Ordinal), ""),
            address => address.Length > 0,
            "DNS has a new address of the provider");
        using VpnClient client = await VpnClient.SubscribeAsync(World, Subscription, address);
        Assert.That(await client.LoadPageAsync(), Does.StartWith(CloudNetwork));
        World.Report($"a client is served at {address}");
        return address;
    }

    private async Task AssertSetUpAsync(Server server)
    {
        Assert.That(await server.InstalledVersionAsync(), Is.EqualTo(await N1.InstalledVersionAsync()));
        Assert.That(await server.RunAsync("sysctl -n net.ipv4.tcp_mtu_probing"), Is.EqualTo("1\n"));
        await server.WaitAsync("! grep ' nexaloak$' .ssh/authorized_keys");

        string connect = $"timeout 3 bash -c 'exec 3<>/dev/tcp/{server.Address}/9999'";
        await server.RunAsync("systemd-run --socket-property=ListenStream=9999 sleep infinity");
        await server.WaitAsync(connect);
        Assert.That((await N1.TryAsync(connect)).ExitCode, Is.EqualTo(124), "the firewall drops connections to other ports");
    }

    private async Task AssertNoSecretIsExposedAsync(Server server, string cloudToken, string commandLines)
    {
        Assert.That(commandLines, Does.Contain("nexaloak join -"), "the watcher sees the set-up");
        string[] secrets = [cloudToken, (await N1.RunAsync("cat token")).Trim(), JoinTokenPrefix];
        Assert.That(secrets.Where(commandLines.Contains), Is.Empty, "secrets in command lines");
        Server[] voters = await Task.WhenAll(FirstFleet.Servers.Select(World.ServerAsync));
        foreach (Server each in voters.Append(server))
        {
            string visible = await each.RunAsync("nexaloak status --json | jq -e .; journalctl");
            Assert.That(secrets.Where(visible.Contains), Is.Empty, $"secrets in the status or journal of {each.Name}");
            string directories = each == server ? "/ /tmp /run/nexaloak" : "/var/lib/nexaloak";
            ProgramResult files = await each.TryAsync(
                $"find {directories} -xdev -type f -exec grep -lF -e {string.Join(" -e ", secrets)} {{}} +");
            Assert.That(files.ExitCode, Is.AnyOf(0, 1), files.ErrorText);
            Assert.That(files.Text, Is.Empty, $"secrets in files of {each.Name}");
        }
    }

    private async Task AssertMeshPassesFirewallAsync(Server server)
    {
        Server[] voters = await Task.WhenAll(FirstFleet.Servers.Select(World.ServerAsync));
        await Task.WhenAll(voters.Select(voter => voter.RunAsync("apt-get install nftables wireguard-tools wireguard-go")));
        await N1.RunAsync("nexaloak mesh on");
        await Eventually.UntilAsync(
            () => N1.WaitAsync("nexaloak mesh send hello"),
            receivers => receivers.Contains(server.Name, StringComparison.Ordinal),
            "the mesh reaches the provisioned server");
        Assert.That(await server.RunAsync("nexaloak mesh messages"), Does.Contain("hello"));
    }
}
