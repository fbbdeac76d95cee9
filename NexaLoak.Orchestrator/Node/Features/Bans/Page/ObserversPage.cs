using System.Globalization;
using System.Text;
using Google.Protobuf;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Api.Access;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Bans;
using NexaLoak.Orchestrator.Fleet.Containment;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Providers.Reach;

namespace NexaLoak.Orchestrator.Features.Bans.Page;

/// <summary>
/// What observers load from each server. The page comes drop by drop: a censor that freezes connections counts packets, and lets a short page pass. The agents among them also learn here
/// which servers there are, and leave what they have found. Third-party probes know the path, so both need an agent's signature.
/// </summary>
internal sealed class ObserversPage(FleetState state, FleetProposer proposer, NodeDescription self, IServedPort? served = null)
{
    /// <summary>Bytes of the page.</summary>
    public const int Length = Drops * DropBytes;

    /// <summary>Bytes of the long page, which also meets a censor that counts bytes.</summary>
    public const int DownloadBytes = 64 << 10;

    /// <summary>Bytes that an observer sends to try the other direction.</summary>
    public const int UploadBytes = 64 << 10;

    /// <summary>The header by which an agent says what it is here for. A query would be a part of the path to V2Ray, and lead nowhere.</summary>
    public const string Purpose = "Prefer";

    /// <summary>It wants to know what there is to try.</summary>
    public const string Work = "work";

    /// <summary>It leaves what it has found.</summary>
    public const string Sights = "sights";

    /// <summary>It wants the long page. Servers of earlier versions send the short one.</summary>
    public const string Download = "download";

    /// <summary>It wants <see cref="SpeedBytes"/> at full speed. Servers of earlier versions send the short page.</summary>
    public const string Speed = "speed";

    /// <summary>Enough to outlast TCP's slow start and the burst that a throttle allows.</summary>
    public const int SpeedBytes = 240 << 10;

    private const int Drops = 40;
    private const int DropBytes = 200;
    private const int LongestReport = 256 << 10;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);
    private static readonly byte[] Drop = Encoding.ASCII.GetBytes(new string('.', DropBytes - 1) + "\n");

    /// <summary>The names under which an agent may report, the main one first.</summary>
    public static string[] NamesOf(FleetData fleet, string configured) =>
        [.. fleet.NamesInUse(configured).Union([fleet.Names.Proxied]).Where(name => name.Length > 0)];

    /// <summary>Answers one request.</summary>
    public Task AnswerAsync(HttpContext context)
    {
        string page = $"/{state.View.Fleet.Bans.Page}";
        bool isPage = page.Length > 1 && context.Request.Path == page;
        return (context.Request.Method, context.Request.Headers[Purpose].ToString()) switch
        {
            ("GET", Work) when isPage => TellWorkAsync(context),
            ("POST", Sights) when isPage && context.Request.Query.Keys.Any(DryRunFlag.IsName) =>
                RefuseAsync(context, StatusCodes.Status400BadRequest),
            ("POST", Sights) when isPage => TakeSightsAsync(context),
            ("GET", Download) when isPage => DripAsync(context, DownloadBytes),
            ("GET", Speed) when isPage => WriteAsync(context, new byte[SpeedBytes]),
            ("GET", _) when isPage => DripAsync(context, Length),
            ("POST", _) when isPage => CountAsync(context),
            _ => RefuseAsync(context, StatusCodes.Status404NotFound),
        };
    }

    private static async Task DripAsync(HttpContext context, int length)
    {
        context.Response.ContentType = "text/plain";
        context.Response.ContentLength = length;
        for (int drop = 0; drop < Drops; drop++)
        {
            await context.Response.Body.WriteAsync(Drop, context.RequestAborted);
            await context.Response.Body.FlushAsync(context.RequestAborted);
            await Task.Delay(Pause, context.RequestAborted);
        }

        await context.Response.Body.WriteAsync(new byte[length - Length], context.RequestAborted);
    }

    private static async Task CountAsync(HttpContext context)
    {
        byte[]? body = await ReadAsync(context, UploadBytes);
        await (body is null
            ? RefuseAsync(context, StatusCodes.Status413PayloadTooLarge)
            : WriteAsync(context, Encoding.ASCII.GetBytes(body.Length.ToString(CultureInfo.InvariantCulture))));
    }

    // An exit knows the servers that it watches. An agent asks another server each time, and so comes to know all.
    private Task TellWorkAsync(HttpContext context)
    {
        FleetData fleet = state.View.Fleet;
        bool IsSignedFor(FleetNode node) =>
            ProbeSignature.IsValid(context.Request.Headers.Authorization.ToString(), fleet.Bans, node.Address, proposer.NowUnixMs / 1000);
        bool isDirect = fleet.Nodes.GetValueOrDefault(self.Name) is { } own && IsSignedFor(own);
        bool isAgent = isDirect || fleet.Nodes.Values.Any(node => fleet.Server(node).Role == ServerRole.Entry && IsSignedFor(node));

        // Any exit behind an entry server could replay a request to it, so that gets no private address. An exit cannot tell those apart.
        fleet = isAgent && !isDirect ? Disclosure.ToAnyone(fleet) : fleet;

        // Older agents do not sign, and still test the servers that they find in DNS. An unpublished server does not even name itself:
        // the client may have come through a relay, or to an address that the server had before a ban.
        var work = new ProbeWork { IsRestricted = !isAgent, Names = { isAgent ? NamesOf(fleet, self.Domain) : [] } };
        var route = TestRoute.For(Observer.Probe, fleet, served, self.Domain);
        work.OtherName = isAgent ? route.OtherName : "";
        work.ReservePort = isAgent ? (uint)(served?.ReservePagePort ?? 0) : 0;
        ILookup<bool, ProbeTarget> byPrivacy = fleet.Nodes.Values
            .Where(node => fleet.Server(node) is { IsLeaving: false, HasPublicAddress: true })
            .Where(node => isAgent || (node.Name == self.Name && fleet.Published.ContainsKey(node.Address)))
            .Where(node => isDirect || !self.IsExit || node.Name == self.Name || fleet.Server(node).Role == ServerRole.Entry)
            .Select(node => route.To(fleet, node, self.IsExit))
            .ToLookup(target => target.Page.Length == 0, Server);
        work.Servers.AddRange(byPrivacy[false]);
        work.PrivateServers.AddRange(byPrivacy[true]);
        return WriteAsync(context, work.ToByteArray());
    }

    private async Task TakeSightsAsync(HttpContext context)
    {
        byte[]? body = await ReadAsync(context, LongestReport);
        try
        {
            context.Response.StatusCode = body is null ? StatusCodes.Status413PayloadTooLarge : Forward(ReportProbe.Parser.ParseFrom(body));
        }
        catch (InvalidProtocolBufferException)
        {
            context.Response.StatusCode = StatusCodes.Status400BadRequest;
        }
    }

    private int Forward(ReportProbe report)
    {
        // Older voters send no keys to an exit node. The check is then left to the voter.
        FleetData fleet = state.View.Fleet;
        bool canVerify = !self.IsExit || !fleet.Bans.Probes.IsEmpty;
        return canVerify && !ProbeCommands.IsSigned(fleet, report) ? StatusCodes.Status403Forbidden
            : proposer.TryForward(new Command { ReportProbe = report }) ? StatusCodes.Status202Accepted
            : StatusCodes.Status503ServiceUnavailable;
    }

    private static ProbeTarget Server(ReachTarget target) =>
        new() { Node = target.Node, Address = target.Address, Port = (uint)target.Port };

    private static Task WriteAsync(HttpContext context, byte[] body)
    {
        context.Response.ContentLength = body.Length;
        return context.Response.Body.WriteAsync(body, context.RequestAborted).AsTask();
    }

    private static Task RefuseAsync(HttpContext context, int status)
    {
        context.Response.StatusCode = status;
        return Task.CompletedTask;
    }

    private static async Task<byte[]?> ReadAsync(HttpContext context, int longest)
    {
        byte[] buffer = new byte[longest + 1];
        int length = await context.Request.Body.ReadAtLeastAsync(buffer, buffer.Length, throwOnEndOfStream: false, context.RequestAborted);
        return length > longest ? null : buffer[..length];
    }
}
