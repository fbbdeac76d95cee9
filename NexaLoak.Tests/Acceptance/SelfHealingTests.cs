using NUnit.Framework;

namespace NexaLoak.Tests.Acceptance;

/// <summary>A fleet of three founders and three spares outlives all its founders, with no command from the operator.</summary>
[Acceptance]
[FaultCampaign]
public sealed class SelfHealingTests
{
    private const string CloudNetwork = "198.18.";

    private static readonly string[] Founders = ["n1", "n2", "n3"];
    private static readonly string[] Spares = ["n4", "n5", "n6"];

    [Test]
    public async Task All_founders_are_lost_and_the_fleet_ends_with_three_voters_and_full_capacity()
    {
        await using World world = await World.StartAsync();
        Uri subscription = await SetUpAsync(world);
        Server workstation = await world.ServerAsync("workstation");

        Server first = await LoseFoundersAsync(world);
        string[] addresses = await WaitForCapacityAsync(world, count: 6);
        await AssertServeAsync(world, subscription, addresses);
        Server voter = await world.ServerAsync("n4");
        Assert.That(await NamesAsync(voter, "leader", "voter"), Is.EqualTo(Spares));

        await FollowAlertAsync(voter, workstation);

        // The first founder knows only voters that are gone, and so does the operator's directory.
        await first.BootAsync();
        Assert.That(
            await workstation.RunAsync("nexaloak admit --authority fleet"),
            Does.Match("n4 .* votes").And.Match("hetzner-. .* may vote")
        );
        await Eventually.UntilAsync(() => world.ResolveAsync(), found => found.Contains(first.Address), $"{first.Name} is back in DNS");
        await AssertServeAsync(world, subscription, [first.Address]);

        await AssertNoCaKeyAsync(world, workstation, [.. addresses, first.Address]);
    }

    private static async Task<Uri> SetUpAsync(World world)
    {
        Server[] servers = await Task.WhenAll(Founders.Concat(Spares).Select(world.ServerAsync));
        Server workstation = await world.ServerAsync("workstation");
        await Task.WhenAll(servers.Select(server => server.InstallAsync("v2ray", "nftables")).Append(workstation.InstallAsync()));
        await Task.WhenAll(servers.Select(server => server.RunAsync("systemctl disable --now v2ray")));
        await workstation.RunAsync(
            """
            nexaloak init --out fleet --nodes n1=203.0.113.1,n2=203.0.113.2,n3=203.0.113.3 \
                --zone example.com --domain vpn.example.com --token-file token
            for i in 1 2 3; do
                config=$(jq '.voting = {replaceAfterMs: 15000, provenAfterMs: 0}' fleet/n$i/nexaloak.json)
                echo "$config" >fleet/n$i/nexaloak.json
                scp -r fleet/n$i root@203.0.113.$i:
                ssh root@203.0.113.$i "nexaloak install n$i && rm -r n$i"
            done
            """
        );
        Server n1 = servers[0];
        await n1.WaitAsync("nexaloak certificate get --agree");
        await n1.RunAsync("nexaloak vpn example >service.json; nexaloak vpn set service.json");
        Uri subscription = FirstFleet.SubscriptionIn(await n1.RunAsync("nexaloak users add alice"));
        await Task.WhenAll(servers[3..].Select(JoinAsync));
        await workstation.RunAsync("nexaloak admit n4 n5 n6 --authority fleet");
        await world.WaitForDnsAsync([.. Founders, .. Spares]);

        string token = (await world.RunAsync("jq", "-r", ".token", $"{World.Files}/clouds.log")).Trim();
        await world.FollowAsync("guides/provisioning-and-autoscaling.md", "cloud-config", ("TOKEN", token));

        // The cut-off leader pauses the providers one by one. With a second provider, timing would decide where the successors run.
        await n1.RunAsync("jq '.replaceAfterMinutes = 0 | .clouds |= .[:1]' clouds.json >sooner.json; nexaloak clouds sooner.json");
        await n1.WaitForStatusAsync("All well: 6 of 6");
        return subscription;

        async Task JoinAsync(Server spare) =>
            await spare.RunAsync($"nexaloak join {(await n1.RunAsync($"nexaloak join-token --name {spare.Name}")).Trim()}");
    }

    /// <summary>Loses the first founder while the leader cannot reach any provider, and returns that founder.</summary>
    private static async Task<Server> LoseFoundersAsync(World world)
    {
        Server observer = await world.ServerAsync("n1");
        string[] leaders = await Eventually.UntilAsync(
            () => NamesAsync(observer, "leader"),
            names => names.Length == 1,
            "there is a leader"
        );
        Server leader = await world.ServerAsync(leaders[0]);
        Server[] followers = await Task.WhenAll(Founders.Except(leaders).Select(world.ServerAsync));
        await leader.RunAsync(
            """
            nft 'add table ip block; add chain ip block out { type filter hook output priority 0; }'
            nft add rule ip block out ip daddr 203.0.113.254 tcp dport 443 drop
            """
        );

        await LoseAsync(followers[0], watcher: followers[1]);
        await followers[1].WaitForStatusAsync($"{leader.Name} cannot use the DNS provider");
        await LoseAsync(leader, watcher: followers[1]);
        string promoted = (await NamesAsync(followers[1], "leader", "voter")).Intersect(Spares).First();
        await LoseAsync(followers[1], watcher: await world.ServerAsync(promoted));
        return followers[0];

        async Task LoseAsync(Server founder, Server watcher)
        {
            await founder.CutPowerAsync();
            world.Report($"{founder.Name} is lost");
            await Eventually.UntilAsync(
                () => world.ResolveAsync(),
                found => !found.Contains(founder.Address),
                $"{founder.Name} leaves DNS"
            );
            world.Report($"{founder.Name} has left DNS");
            await Eventually.UntilAsync(
                () => NamesAsync(watcher, "leader", "voter"),
                voters => voters.Length == 3 && !voters.Contains(founder.Name),
                $"a spare has the vote of {founder.Name}"
            );
        }
    }

    private static Task<string[]> WaitForCapacityAsync(World world, int count) =>
        Eventually.UntilAsync(
            () => world.ResolveAsync(),
            found => found.Length == count && found.Count(address => address.StartsWith(CloudNetwork, StringComparison.Ordinal)) == 3,
            "DNS has the spares and a successor for each founder"
        );

    private static async Task AssertServeAsync(World world, Uri subscription, string[] addresses)
    {
        foreach (string address in addresses)
        {
            using VpnClient client = await VpnClient.SubscribeAsync(world, subscription, address);
            Assert.That(await client.LoadPageAsync(), Is.EqualTo(address));
        }

        world.Report($"a client is served at {string.Join(", ", addresses)}");
    }

    private static async Task FollowAlertAsync(Server voter, Server workstation)
    {
        string command = await voter.WaitAsync(
            "nexaloak status --json | jq -r '.verdict.you, .advice[].message.text' | grep -o \"nexaloak servers admit hetzner[^']*\""
        );
        await workstation.RunAsync($"cd fleet; {command}");
    }

    private static async Task AssertNoCaKeyAsync(World world, Server workstation, string[] addresses)
    {
        // The second line of the Base64 text holds most of the private key.
        string part = (await workstation.RunAsync("sed -n 3p fleet/ca.key")).Trim();
        string search = $"grep -rlsF -D skip -e '{part}' /root /etc /var/lib/nexaloak /var/tmp /tmp /run/nexaloak || true";
        Assert.That(await workstation.RunAsync(search), Is.EqualTo("/root/fleet/ca.key\n"), "the search finds the key");
        foreach (string address in addresses)
        {
            Assert.That(await new Server(world, address, address).RunAsync(search), Is.Empty, $"the CA key on {address}");
        }
    }

    private static async Task<string[]> NamesAsync(Server voter, params string[] roles)
    {
        string servers = await voter.RunAsync("""nexaloak status --json | jq -r '.servers[] | "\(.role) \(.id)"'""");
        return
        [
            .. servers.Split('\n').Select(line => line.Split(' ')).Where(line => roles.Contains(line[0])).Select(line => line[1]).Order(),
        ];
    }
}
