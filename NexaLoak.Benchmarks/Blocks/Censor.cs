using System.Net;
using System.Text;
using NexaLoak.Orchestrator.Demo.Networks;

namespace NexaLoak.Benchmarks.Blocks;

/// <summary>The firewall between the users' network and the servers.</summary>
internal static class Censor
{
    private const int MaxPayloadBytes = 1_460;
    private const int MatchedBytes = 8;

    public static IReadOnlyList<string> Kinds { get; } = ["address", "all", "range", "name", "port", "freeze"];

    /// <summary>Starts a block.</summary>
    /// <param name="fleet">The fleet.</param>
    /// <param name="kind">One of <see cref="Kinds"/>.</param>
    /// <param name="users">The users' network.</param>
    /// <param name="server">The server that the client uses.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    public static async Task BlockAsync(
        NetworkFleet fleet,
        string kind,
        Machine users,
        IPAddress server,
        CancellationToken cancellationToken
    )
    {
        IEnumerable<string> rules = kind switch
        {
            "address" => Drop($"{server}"),
            "all" => Drop($"{{ {string.Join(',', fleet.Servers.Select(one => one.Machine.Address).Union([server]))} }}"),
            "range" => Drop($"{string.Join('.', server.GetAddressBytes()[..2])}.0.0/16"),
            "name" => [$"ip saddr {users.Address} tcp dport 443 jump name"],
            "port" => [$"ip saddr {users.Address} ip daddr {server} tcp dport 443 drop"],
            _ => [$"ip saddr {server} ip daddr {users.Address} ct reply bytes > 16384 drop"],
        };

        // A browser's ClientHello has its extensions in random order.
        string name = Convert.ToHexString(Encoding.ASCII.GetBytes(DefaultFleet.Domain[..MatchedBytes]));
        IEnumerable<string> offsets = Enumerable
            .Range(0, kind == "name" ? MaxPayloadBytes - MatchedBytes : 0)
            .Select(offset => $"add rule inet censor name @ih,{8 * offset},{8 * MatchedBytes} 0x{name} drop");
        string file = Path.Combine(fleet.Folder, "block.nft");
        await File.WriteAllLinesAsync(
            file,
            ["add chain inet censor name", .. offsets, .. rules.Select(rule => $"add rule inet censor border {rule}")],
            cancellationToken
        );
        await fleet.World.RunAsync($"nft -f {file}", cancellationToken);

        string[] Drop(string target) =>
            [$"ip saddr {users.Address} ip daddr {target} drop", $"ip saddr {target} ip daddr {users.Address} drop"];
    }
}
