using System.Globalization;
using System.Net;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Simulation.Fleet;

namespace NexaLoak.Tests.Simulation.Blocks;

/// <summary>
/// An Xray app on "auto" in a censored network. It takes the first member that passes a probe, which a server may pad over TCP. It
/// updates only at the interval that the subscription asks for, directly or through the tunnel.
/// </summary>
internal sealed class CensoredApp(World world, Uri url, int network, IPAddress client)
{
    private Member[] _members = [];
    private TimeSpan _interval;
    private TimeSpan _updatesAt;
    private long _fetchedAfter = -1;
    private bool _isStalled;

    public int Network => network;

    /// <summary>The address and port through which it loads pages; null while it loads none.</summary>
    public (string Address, int Port)? Path { get; private set; }

    /// <summary>The share of its pages that load. Each lookup of a name may give any of its addresses.</summary>
    public double Success { get; private set; }

    public void Install()
    {
        Fetch();
        _updatesAt = world.Now + (world.Random.NextDouble() * _interval);
        Connect();
    }

    /// <returns>Whether it had to fail over.</returns>
    public bool Step()
    {
        (string, int)? before = Path;
        bool wasConnected = before is not null || _isStalled;
        Connect();
        bool hasFailedOver = wasConnected && Path is not null && Path != before;
        if (_updatesAt <= world.Now)
        {
            _updatesAt += (Math.Floor((world.Now - _updatesAt) / _interval) + 1) * _interval;
            double chance = Math.Max(Success, SuccessOf(new Member(url.Host, url.Port, url.Host)));
            if (_fetchedAfter != world.Changes && world.Log.ReadyLeader is not null && world.Random.NextDouble() < chance)
            {
                Fetch();
                Connect();
            }
        }

        return hasFailedOver;
    }

    private static Member MemberOf(JsonNode outbound)
    {
        (JsonNode settings, JsonNode stream) = (outbound["settings"]!, outbound["streamSettings"]!);
        JsonNode server = settings["vnext"]?[0] ?? settings;

        // Salamander hides the name.
        string name = stream["finalmask"] is null ? (string)stream[$"{stream["security"]}Settings"]!["serverName"]! : "";
        return new Member((string)server["address"]!, (int)server["port"]!, name, IsUdp: (string?)stream["network"] == "hysteria");
    }

    private void Fetch()
    {
        var query = new SubscriptionQuery(url.AbsolutePath[1..]) { Form = "xray", Host = url.Authority };
        Task<Subscription?> request = world.Log.ReadyLeader!.Get<ISubscriptions>().FindAsync(query, CancellationToken.None);
        request.Finish();
        JsonArray outbounds = JsonNode.Parse(request.Result!.Body)![0]!["outbounds"]!.AsArray();
        _members = [.. outbounds.Where(one => (string?)one!["protocol"] is "vless" or "hysteria").Select(one => MemberOf(one!))];
        _interval = TimeSpan.FromHours(int.Parse(request.Result.Headers["profile-update-interval"], CultureInfo.InvariantCulture));
        _fetchedAfter = world.Changes;
    }

    private void Connect()
    {
        Member? used = Array.Find(_members, member => AddressesOf(member).Any(address => PassesProbe(member, address)));
        Success = used is null ? 0 : SuccessOf(used);
        Path = Success > 0 ? (AddressesOf(used!).First(address => Loads(used!, address)), used!.Port) : null;
        _isStalled = used is not null && Path is null;
        if (used is not null)
        {
            foreach (string address in AddressesOf(used).Where(address => Connects(used, address) && IsFrozen(used, address)))
            {
                WatcherOf(used, address)?.StallPage(client);
            }
        }
    }

    private double SuccessOf(Member member) => AddressesOf(member).Select(one => Loads(member, one) ? 1.0 : 0).DefaultIfEmpty().Average();

    private IEnumerable<string> AddressesOf(Member member) =>
        IPAddress.TryParse(member.Host, out _) ? [member.Host] : world.RecordsOf(member.Host).Select(record => record.Address);

    private bool PassesProbe(Member member, string address) =>
        Connects(member, address) && WatcherOf(member, address)?.Probe(client, member.Port, IsFrozen(member, address)) is not false;

    private bool Loads(Member member, string address) => Connects(member, address) && !IsFrozen(member, address);

    private bool IsFrozen(Member member, string address) =>
        BlocksOf(address).Any(block => member.IsUdp ? block.FreezesUdp : block.Cause == BlockCause.Freeze);

    // A server sees only the TCP connections that end at its own engine.
    private FreezeModel? WatcherOf(Member member, string address) =>
        !member.IsUdp && world.Routes(address, member.Port).First().Exit is var exit && exit == world.At(address)
            ? exit.Process!.Get<FreezeModel>()
            : null;

    // A domestic server does not escape a blocked name, and reaches no exit during a shutdown.
    private IEnumerable<Block> BlocksOf(string address) =>
        world.Censor.IsDomestic(address)
            ? world.Censor.Active.Where(block => block.Network == network && block.Kind is BlockKind.Shutdown or BlockKind.Name)
            : world.Censor.BlocksOf(network, address);

    private bool Connects(Member member, string address) =>
        world.Routes(address, member.Port).Any()
        && !BlocksOf(address)
            .Any(block =>
                block.DropsAllPackets
                || (block.Kind == BlockKind.Port && member.Port == EngineModel.Settings.Port)
                || (block.Kind == BlockKind.Name && member.Name == world.Domain)
            );

    private sealed record Member(string Host, int Port, string Name, bool IsUdp = false);
}
