using System.Net;
using NexaLoak.Benchmarks.Phones.Internet;
using NexaLoak.Benchmarks.Phones.Network;

namespace NexaLoak.Benchmarks.Phones.Device;

/// <summary>A censor's rule.</summary>
/// <param name="Title">What it blocks.</param>
/// <param name="Matches">Whether it drops a flow, given the address of the server that was in use.</param>
internal sealed record Block(string Title, Func<Flow, IPAddress, bool> Matches)
{
    public static readonly Block Port = new("port 443", (flow, _) => flow is { IsTcp: true, Remote.Port: 443 });
    public static readonly Block Name = new("the name", (flow, _) => flow.HasSent(PhoneFleet.Domain));
    public static readonly Block Dns = new("DNS", (flow, _) => flow is { IsTcp: false, Remote.Port: 53 });
    public static readonly Block Udp = new("all UDP", (flow, _) => flow is { IsTcp: false, Remote.Port: not 53 });
    public static readonly Block Tcp = new("all TCP", (flow, _) => flow.IsTcp);
    public static readonly Block Address = new("one address", (flow, inUse) => flow.Remote.Address.Equals(inUse));

    /// <summary>
    /// Tells Vision from XHTTP by size alone, on every port. After the same handshake, XHTTP sends the short preface of HTTP/2, and
    /// Vision its header together with data and padding.
    /// </summary>
    public static readonly Block Vision = new("Vision alone", (flow, _) => flow.FirstRecordSize > MaxPrefaceRecord);

    public static readonly Block[] All = [Port, Name, Dns, Udp, Tcp, Address, Vision];

    public static readonly Block Fingerprint = new("Chrome's fingerprint and UDP", (flow, inUse) =>
        flow.LooksLikeChrome || Udp.Matches(flow, inUse)
    );

    // These let small pages pass.
    public static readonly Block FrozenTcp = Freeze(Tcp, kibibytes: 16);
    public static readonly Block FrozenPort = Freeze(Port, kibibytes: 16);
    public static readonly Block FrozenServer = Freeze(Address, kibibytes: 16);
    public static readonly Block LateFrozenPort = Freeze(Port, kibibytes: 48);

    private const int MaxPrefaceRecord = 100;

    /// <summary>Browses for a while, applies the rules, and returns the seconds until pages load again; infinity after 90.</summary>
    public static async Task<double> SecondsToSurviveAsync(Phone phone, TimeSpan before, params Block[] rules)
    {
        var inUse = IPAddress.Parse((await phone.BrowseAsync(before, pause: before / 2))[^1]);
        phone.Line.Firewall.Drop(flow => rules.Any(rule => rule.Matches(flow, inUse)));
        return await phone.SecondsOfflineAsync(pace: TimeSpan.FromSeconds(3), limit: TimeSpan.FromSeconds(90));
    }

    private static Block Freeze(Block scope, int kibibytes) =>
        new($"{scope.Title} after {kibibytes} KiB", (flow, inUse) => flow.ReceivedBytes > kibibytes << 10 && scope.Matches(flow, inUse));
}
