using System.Diagnostics;
using System.Globalization;
using System.Net;
using NexaLoak.Orchestrator.Demo.Emulators.Cloudflare.NameServer;
using NexaLoak.Orchestrator.Demo.Networks;
using NexaLoak.Orchestrator.Demo.Processes;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Features.Vpn.Engines;
using NexaLoak.Orchestrator.Xray.Profiles;
using AddressResolver = NexaLoak.Orchestrator.Demo.Observation.AddressResolver;

namespace NexaLoak.Orchestrator.Demo.Scenarios;

/// <summary>
/// A server behind a router serves users through two others, one of which dies, and by itself once the router lets them in. Then a censor freezes another server for its users, and nobody does anything about it: the fleet leads them there through
/// a server that they reach.
/// </summary>
internal sealed class Relay : INetworkScenario
{
    private const int NamePort = 5353;
    private const int Users = 25;
    private static readonly TimeSpan Promised = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(90);
    private static readonly TimeSpan Answer = TimeSpan.FromSeconds(5);

    /// <inheritdoc/>
    public string Name => "relay";

    /// <inheritdoc/>
    public async Task RunAsync(NetworkFleet fleet, CancellationToken cancellationToken)
    {
        await fleet.FoundAsync(["de", "nl", "fi"], cancellationToken);
        NetworkServer founder = fleet.Servers[0];
        foreach (NetworkServer entry in fleet.Servers.Skip(1))
        {
            await entry.CommandAsync(cancellationToken, "relay", "serve");
        }

        DemoUser user = await fleet.AddUserAsync("Anna", cancellationToken);
        Machine phone = await fleet.World.AttachAsync("c1", network: 11, cancellationToken);
        NetworkServer hidden = await HideAsync(fleet, founder, phone, user, cancellationToken);
        await AskNameAsync(fleet, founder, hidden, phone, cancellationToken);
        await RevealAsync(fleet, founder, hidden, phone, user, cancellationToken);
        await FreezeAsync(fleet, founder, phone, user, cancellationToken);
    }

    private static async Task<NetworkServer> HideAsync(
        NetworkFleet fleet, NetworkServer founder, Machine phone, DemoUser user,
        CancellationToken cancellationToken)
    {
        NetworkServer hidden = await fleet.JoinAsync(isBehindNat: true, cancellationToken);
        await NetworkFleet.ExpectAsync($"{hidden.Name} has two relay paths", async () =>
            (await WaysAsync(founder, hidden.Name, "", cancellationToken)).Count == 2, Deadline, cancellationToken);
        List<(string Through, IPEndPoint Place)> ways = await WaysAsync(founder, hidden.Name, "", cancellationToken);
        Engine engine = await EngineFinder.FindAsync(new VpnSettings(0), fleet.Launcher, cancellationToken);
        var clients = new List<VpnClient>();
        try
        {
            foreach ((string through, IPEndPoint place) in ways)
            {
                clients.Add(await VpnClient.StartAsync(
                    fleet.Launcher, engine, Path.Combine(fleet.Folder, $"client-{through}.json"), place, user.Id, isTls: true,
                    new Uri("http://website.example.com/"), phone));
            }

            long started = Stopwatch.GetTimestamp();
            await hidden.StartAsync();
            TimeSpan served = await BrowseAsync(clients, started, cancellationToken);
            fleet.Note(string.Create(
                CultureInfo.InvariantCulture,
                $"{hidden.Name} is behind NAT. It serves a VLESS client {served.TotalSeconds:0.0} s after its start, through "
                    + $"{ways[0].Through} and {ways[1].Through}"));
            await NetworkFleet.ExpectAsync("both relay paths are open", async () =>
                (await WaysAsync(founder, hidden.Name, "open", cancellationToken)).Count == 2, Deadline, cancellationToken);

            NetworkServer victim = fleet.Servers.First(server => server.Name == ways[0].Through);
            long killed = Stopwatch.GetTimestamp();
            await victim.KillAsync();
            TimeSpan back = await BrowseAsync(clients, killed, cancellationToken);
            fleet.Note(
                Told($"{victim.Name} was killed. A client that tries the next relay is served again {back.TotalSeconds:0.0} s later"));
            if (served > Promised || back > Promised)
            {
                throw new DemoException($"A user waited longer than the limit of {Promised.TotalSeconds:0} s.");
            }

            await victim.StartAsync();
        }
        finally
        {
            foreach (VpnClient client in clients)
            {
                await client.DisposeAsync();
            }
        }

        return hidden;
    }

    private static async Task<TimeSpan> BrowseAsync(List<VpnClient> clients, long since, CancellationToken cancellationToken)
    {
        int next = 0;
        await NetworkFleet.ExpectAsync(
            "a client gets through", () => clients[next++ % clients.Count].GetsThroughAsync(cancellationToken),
            Deadline - Stopwatch.GetElapsedTime(since), cancellationToken);
        return Stopwatch.GetElapsedTime(since);
    }

    // The server has a name server, too, which its operator wants to be reached.
    private static async Task AskNameAsync(NetworkFleet fleet, NetworkServer founder, NetworkServer hidden, Machine phone, CancellationToken cancellationToken)
    {
        await using ZoneNameServer names = hidden.Machine.In(() => new ZoneNameServer(fleet.Cloud.Zone, NamePort));
        await hidden.CommandAsync(cancellationToken, "relay", "connect", "--port", NamePort.ToString(CultureInfo.InvariantCulture));
        IPEndPoint? place = null;
        await NetworkFleet.ExpectAsync(
            $"port {NamePort} of {hidden.Name} is relayed",
            async () => (place = (await WaysAsync(founder, hidden.Name, "open", cancellationToken, NamePort)).Select(way => way.Place).FirstOrDefault()) is not null,
            Deadline, cancellationToken);
        IReadOnlyList<IPAddress> addresses = phone.In(() => new AddressResolver(place!, Answer).Query("vpn.example.com"));
        fleet.Note($"a DNS query to {place} over UDP reaches {hidden.Name}, which answers: {string.Join(", ", addresses)}");
    }

    private static async Task RevealAsync(
        NetworkFleet fleet, NetworkServer founder, NetworkServer hidden, Machine phone, DemoUser user,
        CancellationToken cancellationToken)
    {
        var direct = new IPEndPoint(await fleet.World.ExposeAsync(hidden.Machine, cancellationToken), 443);
        await founder.CommandAsync(cancellationToken, "relay", "disconnect", hidden.Name, direct.Address.ToString());
        await NetworkFleet.ExpectAsync($"{hidden.Name} has no relay path", async () =>
            (await WaysAsync(founder, hidden.Name, "", cancellationToken)).Count == 0, Deadline, cancellationToken);
        var app = new PhoneApp(phone, user);
        await NetworkFleet.ExpectAsync(
            $"the subscription lists {direct}, and a page loads from there",
            async () => await app.ReadAsync(new IPEndPoint(founder.Machine.Address, 443), cancellationToken) && app.Entries.Any(entry => entry.Place.Equals(direct)) && await app.LoadAsync(direct, cancellationToken),
            Deadline, cancellationToken);
        fleet.Note(
            $"the router of {hidden.Name} now forwards its ports. "
                + $"After 'nexaloak servers relays disconnect' users reach it at {direct}, and its relays are removed");
    }

    private static async Task FreezeAsync(
        NetworkFleet fleet, NetworkServer founder, Machine phone, DemoUser user,
        CancellationToken cancellationToken)
    {
        NetworkServer frozen = await fleet.JoinAsync(isBehindNat: false, cancellationToken);
        await frozen.StartAsync();
        var direct = new IPEndPoint(frozen.Machine.Address, 443);
        var app = new PhoneApp(phone, user);
        await NetworkFleet.ExpectAsync($"{frozen.Name} serves", () => app.LoadAsync(direct, cancellationToken), Deadline, cancellationToken);
        await fleet.WatchBansAsync(cancellationToken);

        long begun = Stopwatch.GetTimestamp();
        await fleet.World.FreezeAsync(phone, frozen.Machine, isOver: false, cancellationToken);
        using var over = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Task[] users =
        [
            .. Enumerable.Range(0, Users).SelectMany(_ => (IPEndPoint[])[direct, new IPEndPoint(founder.Machine.Address, 443)]).Select(place => UseAsync(app, place, over.Token)),
        ];
        try
        {
            await NetworkFleet.ExpectAsync($"{frozen.Name} has a relay path around the censor", async () =>
                (await WaysAsync(founder, frozen.Name, "open", cancellationToken)).Count > 0, Deadline, cancellationToken);
        }
        finally
        {
            await over.CancelAsync();
            await Task.WhenAll(users).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        fleet.Note(string.Create(
            CultureInfo.InvariantCulture,
            $"a censor's DPI stalled the connections to {frozen.Name}. "
                + $"{Stopwatch.GetElapsedTime(begun).TotalSeconds:0} s later "
                + $"the fleet relays its users through another server, without operator action"));
        var refreshed = new PhoneApp(phone, user);
        if (await refreshed.LoadAsync(direct, cancellationToken) || !await refreshed.ReadAsync(new IPEndPoint(founder.Machine.Address, 443), cancellationToken))
        {
            throw new DemoException($"{frozen.Name} is not stalled by DPI, or {founder.Name} has no subscription.");
        }

        (string title, IPEndPoint around) = refreshed.Entries.FirstOrDefault(entry => entry.Title == Locations.Numbered(frozen.Name));
        if (around is null || around.Address.Equals(direct.Address) || !await refreshed.LoadAsync(around, cancellationToken))
        {
            throw new DemoException(
                $"The subscription has no working endpoint for {frozen.Name}. It lists {string.Join(", ", refreshed.Entries)}.");
        }

        fleet.Note($"the subscription has '{title}' at {around}, and a whole page loads through it");
    }

    private static async Task UseAsync(PhoneApp app, IPEndPoint place, CancellationToken over)
    {
        while (true)
        {
            await app.LoadAsync(place, Answer, over);
        }
    }

    private static async Task<List<(string Through, IPEndPoint Place)>> WaysAsync(NetworkServer asked, string server, string state, CancellationToken cancellationToken, int port = 443) =>
        await NetworkFleet.AskAsync(asked, "relays", cancellationToken) is not { } answer ? [] :
        [
            .. from relay in answer.GetProperty("relays").EnumerateArray()
               where relay.GetProperty("server").GetString() == server && relay.GetProperty("state").GetString()!.StartsWith(state, StringComparison.Ordinal)
               from one in relay.GetProperty("ports").EnumerateArray()
               where one.GetProperty("leadsTo").GetInt32() == port
               select (relay.GetProperty("through").GetString()!, new IPEndPoint(IPAddress.Parse(relay.GetProperty("address").GetString()!), one.GetProperty("port").GetInt32())),
        ];

    private static string Told(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);
}
