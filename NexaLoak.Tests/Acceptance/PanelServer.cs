using System.Text;
using NUnit.Framework;

namespace NexaLoak.Tests.Acceptance;

/// <summary>A stand-in panel on <c>n1</c>, the operator's workstation, and a customer who has the panel's links.</summary>
internal sealed class PanelServer(World world, Server server, Server workstation, Uri[] links) : IDisposable
{
    public const string Page = "migration/replace-a-panel.md";
    public const string Command = $"nexaloak up root@203.0.113.1 --domain {World.Domain} --token-file token --agree --replace-panel";

    private const string WarpAddress = "11.0.0.81";

    public Server Server => server;

    public Server Workstation => workstation;

    /// <summary>The token of the customer's subscription URL.</summary>
    public string Token => links[2].Segments[^1];

    /// <summary>Clients for the REALITY link and the WebSocket link.</summary>
    public VpnClient[] Clients { get; private set; } = [];

    public static async Task<PanelServer> InstallAsync(World world, string kind)
    {
        string xray = Prerequisites.Program("xray");
        (await ProgramRun.RunCommandAsync([World.Script("panel"), "prepare"])).Require("downloading the panel's packages");
        Server[] machines = await Task.WhenAll(world.ServerAsync("n1"), world.ServerAsync("workstation"));
        await machines[1].InstallAsync("libsqlite3-0");
        await new UpFleet(world, machines[1], []).PublishXrayAsync();
        await world.RunAsync(World.Script("panel"), "install", machines[0].Address, kind, World.Domain, xray);
        string links = await world.RunAsync(World.Script("panel"), "links", machines[0].Address);
        var panel = new PanelServer(
            world,
            machines[0],
            machines[1],
            [.. links.Split('\n').Where(line => line.Length > 0).Select(line => new Uri(line))]
        );
        await panel.AssertServedByAsync(machines[0]);
        return panel;
    }

    /// <summary>Points the clients at a server, and checks both old links, the panel's rules and the old subscription URL there.</summary>
    public async Task AssertServedByAsync(Server at)
    {
        Dispose();
        Clients = await Task.WhenAll(links[..2].Select(link => VpnClient.ConnectAsync(world, link, at.Address)));
        foreach (VpnClient client in Clients)
        {
            Assert.That(await client.LoadPageAsync(), Is.EqualTo(at.Address));
            string exit = await Eventually.SucceedsAsync(() => client.TryOpenAsync("http://chat.example.org/"), "WARP connects");
            Assert.That(exit.Trim(), Is.EqualTo(WarpAddress));
            Assert.That((await client.TryOpenAsync("http://bank.example.org/")).ExitCode, Is.Not.Zero, "the geo file blocks it");
        }

        string subscription = await workstation.WaitAsync($"curl -fsS -A v2rayNG/1.10.26 --connect-to ::{at.Address}: {links[2]}");
        Assert.That(Encoding.UTF8.GetString(Convert.FromBase64String(subscription)), Does.Contain(links[0].UserInfo));
    }

    /// <summary>Waits until the panel's Xray, or the fleet's, is the only one on port 443.</summary>
    public Task WaitForOwnerAsync(bool isFleet) =>
        server.WaitAsync(
            $"""[ "$(stat -c %U "/proc/$(ss -Hltnp 'sport = 443' | grep -oP 'pid=\K\d+')")" = {(isFleet ? "nexaloak-vpn" : "root")} ]"""
        );

    public void Dispose() => Array.ForEach(Clients, client => client.Dispose());
}
