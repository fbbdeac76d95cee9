using System.Diagnostics;
using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using NUnit.Framework;

namespace NexaLoak.Tests.Acceptance;

/// <summary>What users get, and what the operator is told, while parts of a fleet of three voters and an exit node fail.</summary>
[Acceptance]
[FaultCampaign]
public sealed class QuorumTests
{
    private static readonly string[] All = ["n1", "n2", "n3", "n4"];

    private World _world = null!;
    private Server _n1 = null!,
        _n2 = null!,
        _n3 = null!,
        _exit = null!;
    private Uri _alice = null!;

    [OneTimeSetUp]
    public async Task SetUpFleet()
    {
        _world = await World.StartAsync();
        Server[] servers = await Task.WhenAll(All.Select(_world.ServerAsync));
        (_n1, _n2, _n3, _exit) = (servers[0], servers[1], servers[2], servers[3]);
        await Task.WhenAll(
            servers.Select(server => server.RunAsync("apt-get install ./nexaloak_*.deb v2ray; systemctl disable --now v2ray"))
        );
        await _n1.RunAsync(
            $"""
            nexaloak init --out fleet --nodes n1={_n1.Address},n2={_n2.Address},n3={_n3.Address} \
                --zone example.com --domain {World.Domain} --token-file token
            nexaloak install fleet/n1
            scp -r fleet/n2 {_n2.Address}: && ssh {_n2.Address} nexaloak install n2
            scp -r fleet/n3 {_n3.Address}: && ssh {_n3.Address} nexaloak install n3
            """
        );
        await _n1.WaitAsync("nexaloak certificate get --agree");
        await _n1.RunAsync("nexaloak vpn example >service.json; nexaloak vpn set service.json");
        _alice = await AddUserAsync(_n1, "alice");
        await _exit.RunAsync($"apt-get install nftables; ssh {_n1.Address} nexaloak join-token --name n4 | nexaloak join -");
        await FirstFleet.AssertServesAsync(_world, _alice, All);
    }

    [OneTimeTearDown]
    public async Task RemoveFleet()
    {
        if (_world is not null)
        {
            await _world.DisposeAsync();
        }
    }

    [Test]
    public async Task Doctor_names_stopped_units_and_blocked_ports_and_its_remedies_work()
    {
        Assert.That(await _n1.WaitAsync("nexaloak status"), Does.Match(@"(?m)^n4 .* exit\b").And.Match(@"(?m)^n[123] .* leader\b"));
        await _exit.RunAsync(
            """
            systemctl disable --now nexaloak-network.path
            nft 'add table inet mine; add chain inet mine input { type filter hook input priority 0; };
                add rule inet mine input tcp dport 443 drop'
            """
        );
        await RepairAsync(
            _exit,
            ("systemd", "systemctl enable --now nexaloak-network.path"),
            ("firewall", "nft insert rule inet mine input")
        );

        await _n2.RunAsync("apt-get install ufw; ufw allow 22,443,7400/tcp; ufw --force enable");
        Assert.That(
            (await _n1.TryAsync("nexaloak doctor")).Text,
            Does.Match($"(?m)^wrong +members +n2 can't be reached at {_n2.Address}:7401")
        );
        await RepairAsync(_n2, ("firewall", "ufw allow 7401/tcp"));
    }

    [Test]
    [DependsOnTest(nameof(Doctor_names_stopped_units_and_blocked_ports_and_its_remedies_work))]
    public async Task An_exit_node_serves_new_users_past_a_voter_that_is_cut_off_from_the_others()
    {
        // The exit node gets to prefer n1, which then keeps answering at its fleet port but hears nothing new.
        await FetchAsync(_exit, _alice, "200");
        await _n1.RunAsync(
            """
            apt-get install nftables
            nft 'add table inet cut; add chain inet cut input { type filter hook input priority 0; };
                add rule inet cut input tcp dport 7400 drop; add rule inet cut input tcp sport 7400 drop'
            """
        );
        await _n2.WaitAsync("""nexaloak status --json | jq -e '.leader == "n2" or .leader == "n3"'""");
        await _n1.WaitAsync("nexaloak status --json | jq -e '.ready | not'");

        await AssertServesAsync(_exit, await AddUserAsync(_n2, "emil"));

        await _n1.RunAsync("nft delete table inet cut");
        await _n1.WaitAsync("nexaloak status");
    }

    [Test]
    [DependsOnTest(nameof(An_exit_node_serves_new_users_past_a_voter_that_is_cut_off_from_the_others))]
    public async Task Without_a_quorum_valid_users_are_served_and_expired_ones_are_not()
    {
        await _world.WaitForDnsAsync(All);
        Uri bob = await AddUserAsync(_n3, "bob");
        using VpnClient bobAtVoter = await VpnClient.SubscribeAsync(_world, bob, _n3.Address);
        using VpnClient bobAtExit = await VpnClient.SubscribeAsync(_world, bob, _exit.Address);
        await Task.WhenAll(bobAtVoter.LoadPageAsync(), bobAtExit.LoadPageAsync());

        // The command line takes no time shorter than an hour. Whoever knows carol knows bob's expiry date, too.
        DateTimeOffset expiry = DateTimeOffset.UtcNow.AddSeconds(30);
        string edit = string.Create(CultureInfo.InvariantCulture, $"users/edit?name=bob&expires={expiry.ToUnixTimeMilliseconds()}");
        await _n3.RunAsync($"curl -fsS -X POST --unix-socket /var/lib/nexaloak/operator.sock 'http://operator/api/v1/{edit}'");
        Uri carol = await AddUserAsync(_n3, "carol");
        await FetchAsync(_exit, carol, "200");
        string served = await FetchAsync(_exit, _alice, "200");

        // A commit index reaches the disk with the next entry.
        await AddUserAsync(_n3, "dora");
        await Task.WhenAll(_n1.CutPowerAsync(), _n2.CutPowerAsync(), _n3.CutPowerAsync());
        Assert.That(await FetchAsync(_exit, _alice, "200"), Is.EqualTo(served), "from memory");
        await FetchAsync(_exit, new Uri($"{carol}/clash"), "503");

        await _exit.RunAsync("systemctl stop nexaloak");
        await Eventually.Holds(() => DateTimeOffset.UtcNow > expiry, "bob has expired");
        await Task.WhenAll(_n3.BootAsync(), _exit.RunAsync("systemctl start nexaloak"));
        foreach ((Server server, VpnClient expired) in new[] { (_n3, bobAtVoter), (_exit, bobAtExit) })
        {
            await AssertServesAsync(server, _alice);
            await Eventually.UntilAsync(expired.TryLoadPageAsync, page => page is null, $"{server.Name} refuses bob");
            await AssertServesAsync(server, _alice);
            Assert.That(await expired.TryLoadPageAsync(), Is.Null, $"bob at {server.Name}, which serves alice");
        }

        await _exit.RebootAsync();
        await _exit.WaitAsync("journalctl -b -u nexaloak | grep 'does not have bootstrapExitsWithoutQuorum'");
        await _exit.WaitForStatusAsync("serves no user");
        await _world.FollowAsync("guides/troubleshooting.md", "bootstrap");
        await AssertServesAsync(_exit, _alice);
        Assert.That(await bobAtExit.TryLoadPageAsync(), Is.Null, "bob at the rebooted exit node");
        string links = await FetchAsync(_exit, _alice, "200");
        string id = new Uri(Encoding.UTF8.GetString(Convert.FromBase64String(links)).Split('\n')[0]).UserInfo;
        ProgramResult onDisk = await _exit.TryAsync($"grep -rl -e {id} -e {_alice.Segments[^1]} /etc/nexaloak /var/lib/nexaloak /var/log");
        Assert.That((onDisk.ExitCode, onDisk.Text), Is.EqualTo((1, "")), "a user's ID or token on the exit node's disk");

        await _n1.BootAsync();
        await _n3.WaitAsync("nexaloak status");
        await AssertServesAsync(_exit, await AddUserAsync(_n3, "finn"));
    }

    private static async Task<Uri> AddUserAsync(Server voter, string name) =>
        FirstFleet.SubscriptionIn(await voter.RunAsync($"nexaloak users add {name}"));

    private static async Task RepairAsync(Server server, params (string Check, string Remedy)[] faults)
    {
        ProgramResult doctor = await server.TryAsync("nexaloak doctor");
        Assert.That(doctor.ExitCode, Is.EqualTo(1), doctor.ToString());
        foreach ((string check, string remedy) in faults)
        {
            string pattern = $"(?m)^wrong +{check} .*'({Regex.Escape(remedy)}[^']*)'";
            Assert.That(doctor.Text, Does.Match(pattern));
            await server.RunAsync(Regex.Match(doctor.Text, pattern).Groups[1].Value);
        }

        await server.WaitAsync("nexaloak doctor");
    }

    // The subscription comes from the server itself, and so does the page.
    private async Task AssertServesAsync(Server server, Uri subscription)
    {
        Uri? link = await Eventually.UntilAsync(
            async () =>
                Encoding
                    .UTF8.GetString(Convert.FromBase64String(await FetchAsync(server, subscription, "200")))
                    .Split('\n')
                    .Select(line => new Uri(line))
                    .FirstOrDefault(one => one.Host == server.Address),
            found => found is not null,
            $"a link to {server.Name}"
        );
        using VpnClient client = await VpnClient.ConnectAsync(_world, link!);
        Assert.That(await client.LoadPageAsync(), Is.EqualTo(server.Address));
    }

    private async Task<string> FetchAsync(Server server, Uri subscription, string status)
    {
        string[] curl =
        [
            "curl",
            "-sS",
            "--max-time",
            "20",
            "--write-out",
            "\n%{http_code}",
            "--cacert",
            $"{World.Files}/ca.crt",
            "--resolve",
            $"{subscription.Host}:{subscription.Port}:{server.Address}",
            subscription.AbsoluteUri,
        ];
        long began = Stopwatch.GetTimestamp();
        ProgramResult answer = await Eventually.UntilAsync(
            () => _world.TryAsync(curl),
            result => result.Text.TrimEnd().Split('\n')[^1] == status,
            $"{server.Name} answers {subscription} with {status}"
        );
        _world.Report($"{server.Name} answered a subscription with {status} after {Stopwatch.GetElapsedTime(began).TotalSeconds:0.00} s");
        return answer.Text.Split('\n')[0];
    }
}
