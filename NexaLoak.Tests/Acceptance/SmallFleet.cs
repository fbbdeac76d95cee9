using System.Diagnostics;
using NUnit.Framework;

namespace NexaLoak.Tests.Acceptance;

/// <summary>A fleet that <c>nexaloak up</c> grows from the workstation one server at a time, with Xray and all defaults.</summary>
internal sealed class SmallFleet(World world, Server workstation)
{
    // The image gives all machines the same keys.
    private const string OwnHostKey =
        "rm /etc/ssh/ssh_host_*; ssh-keygen -q -t ed25519 -N '' -f /etc/ssh/ssh_host_ed25519_key; systemctl restart ssh";

    private static readonly TimeSpan PromisedTime = TimeSpan.FromSeconds(60);

    private Uri _subscription = null!;
    private Uri _oldLink = null!;
    private int _lastAddress = 110;

    public Server Workstation => workstation;

    public Uri Subscription => _subscription;

    public List<Server> Servers { get; } = [];

    /// <summary>Creates a fleet of one server, and saves the first user's subscription.</summary>
    public static async Task<SmallFleet> CreateAsync(World world)
    {
        string xray = Prerequisites.Program("xray");
        Server workstation = (await Task.WhenAll(world.ServerAsync("workstation"), world.ServerAsync("n1")))[0];
        await Task.WhenAll(workstation.InstallAsync(), workstation.CopyAsync(xray, "xray"));
        await workstation.RunAsync("rm .ssh/config");
        var fleet = new SmallFleet(world, workstation);
        fleet._subscription = FirstFleet.SubscriptionIn(await fleet.GrowAsync("--token-file token --agree --engine xray"));
        string links = await VpnClient.FetchLinksAsync(world, fleet._subscription);
        fleet._oldLink = links.Split('\n').Select(link => new Uri(link)).First(link => link.Host == World.Domain);
        return fleet;
    }

    /// <summary>Adds the next server, and returns the output of <c>up</c>.</summary>
    public async Task<string> GrowAsync(string options = "")
    {
        Server server = await world.ServerAsync($"n{Servers.Count + 1}");
        await server.RunAsync(OwnHostKey);
        Servers.Add(server);
        return await UpAsync($"--accept-new-host-keys --package nexaloak_*.deb {options}", server);
    }

    public async Task<string> UpAsync(string options, params IEnumerable<Server> servers)
    {
        string targets = string.Join(' ', servers.Select(server => $"root@{server.Address}"));
        string printed = await workstation.RunAsync($"nexaloak up {targets} --domain {World.Domain} {options}");
        world.Report($"up {targets}: {printed.Split('\n').Single(line => line.StartsWith("Done.", StringComparison.Ordinal))}");
        return printed;
    }

    public string NextAddress() => $"203.0.113.{++_lastAddress}";

    /// <summary>Boots a server at a new address, and checks that DNS and users follow without a command.</summary>
    public async Task MoveAsync(Server server)
    {
        await server.MoveAsync(NextAddress());
        long began = Stopwatch.GetTimestamp();
        await server.BootAsync();
        await Eventually.UntilAsync(() => world.ResolveAsync(), found => found.Contains(server.Address), $"DNS has {server.Address}");
        TimeSpan elapsed = Stopwatch.GetElapsedTime(began);

        world.Report($"{server.Name} of {Servers.Count} is in DNS at its new address {elapsed.TotalSeconds:0} s after its boot began");
        Assert.That(elapsed, Is.LessThan(PromisedTime));
        await AssertServesAsync(Servers);
    }

    /// <summary>Checks that DNS has exactly these servers, and that each serves both the first day's link and an updated one.</summary>
    public async Task AssertServesAsync(params IReadOnlyList<Server> servers)
    {
        await FirstFleet.AssertServesAsync(world, _subscription, [.. servers.Select(server => server.Name)]);
        foreach (string address in await world.ResolveAsync())
        {
            using VpnClient client = await VpnClient.ConnectAsync(world, _oldLink, address);
            Assert.That((await client.LoadPageAsync(), client.UsesReality), Is.EqualTo((address, true)));
        }
    }

    /// <summary>Checks that the profile has each server's address, and that plain SSH trusts it there.</summary>
    public async Task AssertProfileAsync()
    {
        await workstation.WaitForStatusAsync("All well");
        string names = await workstation.RunAsync("jq -r '.servers[].ssh' .config/nexaloak/profiles/*.json | xargs -I{} ssh {} hostname");
        Assert.That(names.TrimEnd().Split('\n'), Is.EqualTo(Servers.Select(server => server.Name)));
    }

    /// <summary>Adds a user from the workstation, and loads a page through a server.</summary>
    public async Task<Uri> AddUserAsync(string name, Server server)
    {
        Uri subscription = FirstFleet.SubscriptionIn(await workstation.RunAsync($"nexaloak users add {name}"));
        using VpnClient client = await VpnClient.SubscribeAsync(world, subscription, server.Address);
        Assert.That(await client.LoadPageAsync(), Is.EqualTo(server.Address));
        return subscription;
    }
}
