using System.Globalization;
using System.Text.Json.Nodes;
using NexaLoak.Benchmarks.Phones.Network;

namespace NexaLoak.Benchmarks.Phones.Internet;

/// <summary>A voter on a host of its own.</summary>
internal sealed record FleetServer(VirtualHost Host, Subnet Subnet)
{
    public const string Configuration = "/run/node";

    private static readonly string[] Countries = ["de", "nl", "fi"];

    public string Name => $"n{Subnet.Number}";

    public string[] Addresses => Subnet.Versions.HasFlag(IpVersions.Ipv6) ? [Subnet.Ipv4, Subnet.Ipv6] : [Subnet.Ipv4];

    /// <summary>Connects it to the router, with the TCP settings that <c>nexaloak up</c> installs.</summary>
    public async Task ConnectAsync(NetworkNamespace router)
    {
        await router.RunAsync($"ip link add {Subnet.Interface} type veth peer name {Subnet.Interface} netns {Host.Network.Pid}");
        await Subnet.ConfigureAsync(router, Host.Network, "bbr");
        await Host.Network.RunAsync("sysctl -qw net.ipv4.tcp_slow_start_after_idle=0 net.ipv4.tcp_mtu_probing=1");
    }

    /// <summary>Starts its node from the directory that <c>nexaloak node init</c> has written.</summary>
    public async Task StartAsync(IReadOnlyList<string> program, string directory)
    {
        (await CommandResult.OfAsync("cp", "-a", $"{directory}/{Name}", Host.PathOf("node"))).Require();
        string file = Host.PathOf("node/nexaloak.json");
        JsonNode root = JsonNode.Parse(await File.ReadAllTextAsync(file))!;
        root["country"] = Countries[(Subnet.Number - 1) % Countries.Length];

        // It would edit the firewall's files of this machine.
        root["vpn"]!["firewall"] = false;
        if (Addresses is [_, var ipv6])
        {
            root["ipv6"] = ipv6;
        }

        await File.WriteAllTextAsync(file, root.ToJsonString());
        await Host.StartAsync("node", [.. program, "serve", "--config", Configuration]);
    }

    public async Task<int> EnginePidAsync() =>
        int.Parse(await Host.Network.RunAsync(@"ss -Hltnp sport = 443 | grep -oPm 1 'pid=\K\d+'"), CultureInfo.InvariantCulture);
}
