using System.Diagnostics;
using NUnit.Framework;

namespace NexaLoak.Tests.Acceptance;

/// <summary>Empty servers and a workstation for <c>nexaloak up</c>. <c>n2</c> runs Debian 13, and <c>n3</c> has ufw on.</summary>
internal sealed class UpFleet(World world, Server workstation, Server[] servers)
{
    public const string Options = $"--domain {World.Domain} --token-file token --agree --allow-v2ray";

    // The test's own logins come from the gateway, so they do not need the workstation's port.
    private const string EnableUfw = """
        apt-get install -qq ufw
        ufw allow from 203.0.113.254 to any port 22 proto tcp
        ufw allow 22/tcp
        ufw --force enable
        """;

    // Removes what the other fixtures' operator brings along.
    private const string Empty = """
        rm nexaloak_*.deb token .ssh/id_ed25519 .ssh/config /etc/apt/apt.conf.d/90assume-yes
        sed -i /DEBIAN_FRONTEND/d /etc/environment
        """;

    /// <summary>The Xray on <c>PATH</c>, if there is one. Without it, the tests expect the fallback to V2Ray.</summary>
    public static string? Xray { get; } = Prerequisites.Find("xray");

    public Server Workstation => workstation;

    public Server[] Servers => servers;

    /// <summary>The command for all servers, as root.</summary>
    public string Command => $"nexaloak up {string.Join(' ', servers.Select(server => $"root@{server.Address}"))} {Options}";

    public static Task<World> StartWorldAsync() => World.StartAsync(debian13: "n2");

    public static async Task<UpFleet> BootAsync(World world)
    {
        Task<Server> workstation = BootWorkstationAsync();
        Server[] servers = await Task.WhenAll(BootAsync("n1", "12", ""), BootAsync("n2", "13", ""), BootAsync("n3", "12", EnableUfw));
        return new UpFleet(world, await workstation, servers);

        async Task<Server> BootWorkstationAsync()
        {
            Server machine = await world.ServerAsync("workstation");
            await machine.InstallAsync();
            return machine;
        }

        async Task<Server> BootAsync(string name, string release, string preparation)
        {
            Server server = await world.ServerAsync(name);
            Assert.That(await server.RunAsync("cat /etc/debian_version"), Does.StartWith($"{release}."));
            await server.RunAsync($"{preparation}\n{Empty}");
            return server;
        }
    }

    /// <summary>Checks which engine and preset a new fleet got. The plan at the start of the output names both.</summary>
    public static void AssertEngine(string printed, bool isXray) =>
        Assert.That(printed, Does.Match(isXray ? @"Xray .*runs the preset reality" : "V2Ray runs the preset tls"));

    /// <summary>Publishes the Xray on <c>PATH</c>, if there is one, and pins it in the package that the workstation sends.</summary>
    public async Task PublishXrayAsync()
    {
        if (Xray is not null)
        {
            await workstation.RunAsync(Releases.Repin("/usr/bin/nexaloak", await Releases.PublishXrayAsync(world)));
        }
    }

    /// <summary>Runs the manual's command, and returns the time until a client is served, with the subscription.</summary>
    public async Task<(TimeSpan Elapsed, Uri Subscription)> FollowManualAsync()
    {
        await PublishXrayAsync();
        long began = Stopwatch.GetTimestamp();
        string printed = await world.FollowAsync(
            "getting-started/first-fleet.md",
            "up",
            ("--agree", Xray is null ? "--agree --allow-v2ray" : "--agree")
        );
        Uri subscription = FirstFleet.SubscriptionIn(printed);
        using VpnClient client = await VpnClient.SubscribeAsync(world, subscription);
        Assert.That(servers.Select(server => server.Address), Does.Contain(await client.LoadPageAsync()));
        TimeSpan elapsed = Stopwatch.GetElapsedTime(began);

        world.Report($"a client is served {elapsed.TotalSeconds:0} s after 'nexaloak up' started");
        Assert.That(printed, Does.Contain("█").And.Contain("nexaloak dashboard").And.Not.Contain("This server holds"));
        Assert.That(printed, Does.Match("(?s)█.*voters: admitting"), "the QR code comes before the wait for votes");
        AssertEngine(printed, isXray: Xray is not null);
        Assert.That(client.UsesReality, Is.EqualTo(Xray is not null));
        return (elapsed, subscription);
    }

    /// <summary>Checks that all servers are voters, are in DNS, and serve the subscription.</summary>
    public async Task AssertCompleteAsync(Uri subscription)
    {
        string roles = await workstation.RunAsync("nexaloak admit");
        Assert.That(roles.Split('\n').Count(line => line.Contains("  votes  ", StringComparison.Ordinal)), Is.EqualTo(3), roles);
        await FirstFleet.AssertServesAsync(world, subscription, FirstFleet.Servers);
    }
}
