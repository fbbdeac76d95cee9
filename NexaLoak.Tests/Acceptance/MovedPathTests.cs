using NUnit.Framework;

namespace NexaLoak.Tests.Acceptance;

/// <summary>
/// Each end of an entry server's path, a relay path and a mesh link gets a new address. The only voter n1 and the exit n2, which has ufw,
/// are relays. n3 is an entry server, and n4 is behind NAT.
/// </summary>
[Acceptance]
[Nightly]
public sealed class MovedPathTests
{
    private const string EnableUfw = """
        for rule in 22/tcp 7401/tcp 7402/udp; do ufw allow $rule; done
        for i in nexalink+ nexamesh+; do ufw allow in on $i; ufw route allow in on $i; done
        ufw --force enable
        """;

    private World _world = null!;
    private Uri _subscription = null!;
    private Server _voter = null!;
    private Server _exit = null!;
    private Server _entry = null!;
    private Server _hidden = null!;

    [Test]
    public async Task Users_subscriptions_mesh_links_and_firewall_rules_follow()
    {
        Prerequisites.Program("/usr/sbin/nft");
        await using World world = _world = await World.StartAsync();
        await SetUpAsync();
        await AssertAllPathsAsync();

        await MoveAsync(_exit, "203.0.113.12");
        await AssertAllPathsAsync();

        await MoveAsync(_entry, "203.0.113.13");
        await MoveAsync(_hidden, "203.0.113.14", "10.0.0.4");
        await AssertAllPathsAsync();

        // The fleet cannot call the server behind NAT, which must find the voter in DNS.
        await MoveAsync(_voter, "203.0.113.11");
        await AssertAllPathsAsync();

        await _voter.RunAsync("nexaloak ban confirm n1");
        await AssertPathAsync(_exit, _voter);
        await MoveAsync(_exit, "203.0.113.22");
        await AssertPathAsync(_exit, _voter);
        Assert.That(await _exit.RunAsync("ufw show added"), Does.Contain($"to {_voter.Address} port 443"));

        await MoveAsync(_voter, "203.0.113.21");
        await AssertAllPathsAsync();
        await _exit.WaitAsync("! { ufw show added; nft list ruleset; } | grep -wF 203.0.113.11");
        await _voter.WaitAsync("nexaloak status --verbose | grep '3 of 3 servers are connected; all routes are direct'");
    }

    private async Task SetUpAsync()
    {
        string[] engine = ["v2ray", "nftables", "wireguard-tools", "wireguard-go"];
        Server[] servers = await Task.WhenAll(((string[])["n1", "n2", "n3", "n4"]).Select(_world.ServerAsync));
        (_voter, _exit, _entry, _hidden) = (servers[0], servers[1], servers[2], servers[3]);
        await MoveAsync(_hidden, _hidden.Address, "10.0.0.4");
        await Task.WhenAll(
            _voter.InstallAsync(engine),
            _exit.InstallAsync([.. engine, "ufw"]),
            _entry.InstallAsync("haproxy"),
            _hidden.InstallAsync(engine)
        );
        await _exit.RunAsync(EnableUfw);
        (await SingleVoter.SetUpAsync(_world)).Dispose();
        _subscription = FirstFleet.SubscriptionIn(await _voter.RunAsync("nexaloak users show alice"));

        await Task.WhenAll(JoinAsync(_exit), JoinAsync(_entry, token: "--entry"), JoinAsync(_hidden, join: "--behind-nat"));
        await _voter.RunAsync("nexaloak relay serve n1; nexaloak relay serve n2; nexaloak mesh on; nexaloak mesh set SendPingInterval=2");
    }

    private async Task JoinAsync(Server server, string token = "", string join = "")
    {
        string secret = await _voter.RunAsync($"nexaloak join-token --name {server.Name} {token}");
        await server.RunAsync($"nexaloak join {secret.Trim()} {join}");
    }

    private async Task MoveAsync(Server server, string address, string? privateAddress = null)
    {
        _world.Report($"{server.Name} moves to {address}");
        await server.MoveAsync(address, privateAddress);
        await server.BootAsync();
    }

    private async Task AssertAllPathsAsync()
    {
        await _world.WaitForDnsAsync("n1", "n2", "n3");
        await AssertPathAsync(_voter, _voter);
        await AssertPathAsync(_exit, _exit);
        await AssertPathAsync(_entry, _voter, _exit);
        await AssertPathAsync(_voter, _hidden);
        await AssertPathAsync(_exit, _hidden);

        string[] hosts = [World.Domain, _voter.Address, _exit.Address, _entry.Address];
        await Eventually.UntilAsync(LinksAsync, links => links.All(link => hosts.Contains(link.Host)), "no link has an old address");
        foreach (Server exit in (Server[])[_voter, _exit])
        {
            await _entry.WaitAsync($"nexaloak edge | tee /dev/stderr | grep -Ei '{exit.Name} .*up'");
        }

        await AssertMeshAsync();
    }

    /// <summary>Waits until the subscription has a link to a server by which the page loads from one of the exits.</summary>
    private async Task AssertPathAsync(Server first, params Server[] exits)
    {
        string path = $"a link to {first.Name} leads to {string.Join(" or ", exits.Select(exit => exit.Name))}";
        await Eventually.UntilAsync(LoadAllAsync, seen => exits.Any(exit => seen.Contains(exit.Address)), path);
        _world.Report(path);

        async Task<string?[]> LoadAllAsync() =>
            await Task.WhenAll((await LinksAsync()).Where(link => link.Host == first.Address).Select(LoadAsync));

        async Task<string?> LoadAsync(Uri link)
        {
            using VpnClient client = await VpnClient.ConnectAsync(_world, link);
            return await client.TryLoadPageAsync();
        }
    }

    // A route through a third server would hide a link that has not followed.
    private async Task AssertMeshAsync()
    {
        Server[] members = [_voter, _exit, _hidden];
        string[] ids = await Task.WhenAll(members.Select(one => one.WaitAsync("ip -brief link | grep -Po '^nexalink\\K[0-9]+'")));
        string ping = $"""
            for address in {string.Join(' ', ids.Select(id => $"10.77.0.{id.Trim()}"))}; do
                if ip route get $address | grep via; then exit 1; fi
                ping -c1 -W2 $address
            done
            """;
        await Task.WhenAll(members.Select(member => member.WaitAsync(ping)));
        _world.Report("all mesh links work");
    }

    private async Task<Uri[]> LinksAsync()
    {
        string links = await VpnClient.FetchLinksAsync(_world, _subscription);
        return [.. links.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(link => new Uri(link))];
    }
}
