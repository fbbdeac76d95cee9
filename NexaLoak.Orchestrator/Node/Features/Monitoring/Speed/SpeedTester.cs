using System.Net;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Features.Subscriptions;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Features.Vpn.Engines;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Monitoring.Vitals;
using NexaLoak.Orchestrator.Processes;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Links;
using NexaLoak.Orchestrator.Xray.Profiles;

namespace NexaLoak.Orchestrator.Features.Monitoring.Speed;

/// <summary>
/// Becomes a user of a server's VPN for a moment, with the engine that is installed here, and measures what he gets. The fleet lets in one such user at a time, so two tests never disturb each other.
/// </summary>
internal sealed class SpeedTester(
    FleetRequests requests, ServerWays ways, EngineShelf engines, ChildLauncher launcher, VpnSite site, TimeProvider time) : ISpeedTests
{
    private const string User = "speed test";
    private const string Purpose = "made by nexaloak speed";
    private static readonly SpeedTarget Default = SpeedTarget.Cloudflare(new Uri("https://speed.cloudflare.com/"));

    // By then he is kept out, should nobody remove him.
    private static readonly TimeSpan Longest = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan Again = TimeSpan.FromMilliseconds(250);

    private DateTimeOffset Now => time.GetUtcNow();

    /// <inheritdoc/>
    public async Task<SpeedTest> RunAsync(string server, Uri? place, CancellationToken cancellationToken)
    {
        FleetNode node = requests.Fleet.Nodes.GetValueOrDefault(server)
            ?? throw OperatorException.NotFound(ServerNameError.Explain(requests.Fleet, server));
        if (requests.Fleet.Users.Users.GetValueOrDefault(User) is { } last)
        {
            if (last.Note != Purpose)
            {
                throw new OperatorException(
                    $"The speed test creates a temporary user named '{User}', but that user already exists. "
                        + "Remove it, or add it again under another name.");
            }

            if (!last.IsExpired(Now.ToUnixTimeMilliseconds()))
            {
                throw new OperatorException("Another speed test is running. Try again in a minute.");
            }

            await RemoveAsync().ConfigureAwait(false);
        }

        Engine? engine = FleetRequests.IsDryRun ? null : await engines.ChooseAsync(cancellationToken).ConfigureAwait(false);
        var user = new UserRecord { Name = User, Id = Guid.NewGuid().ToString(), Note = Purpose, ExpiresUnixMs = (Now + Longest).ToUnixTimeMilliseconds() };
        await requests.SendAsync(new Command { SaveUsers = new SaveUsers { Users = { user }, AreNew = true } }, cancellationToken).ConfigureAwait(false);
        try
        {
            FleetData fleet = requests.Fleet;
            var target = new OrderedServer(node, ReachClass.Ok, fleet.Server(node).HasPublicAddress ? [] : [.. fleet.Relays.OpenTo(node)]);
        ClientServer way = ways.Into([target], fleet, fleet.Users.Users[User]) is [var first, ..] ? first
                : throw new OperatorException(
                    "The VPN config has no client with ${user}, so the speed test cannot connect. Add one to an inbound.");
            if (engine is null)
            {
                // A dry run starts no client.
                return new SpeedTest(Now.ToUnixTimeMilliseconds(), DownKilobits: 0, UpKilobits: 0, LatencyMs: 0);
            }

            SpeedTest speed = await MeasureAsync(way, engine, place, cancellationToken).ConfigureAwait(false);
            await requests.SendAsync(
                new Command { NoteSpeed = new NoteSpeed { Node = server, DownKilobits = speed.DownKilobits, UpKilobits = speed.UpKilobits, LatencyMs = speed.LatencyMs } }, cancellationToken).ConfigureAwait(false);
            return speed;
        }
        finally
        {
            await RemoveAsync().ConfigureAwait(false);
        }
    }

    private async Task RemoveAsync() => await requests.SendAsync(new Command { RemoveUsers = new RemoveUsers { Names = { User } } }, CancellationToken.None);

    private async Task<SpeedTest> MeasureAsync(ClientServer way, Engine engine, Uri? place, CancellationToken cancellationToken)
    {
        int port = FreePorts.Find([IPAddress.Loopback], count: 1)[0];
        string file = Path.Combine(site.RuntimeDirectory, "speed.json");
        PrivateFile.CreateFolder(site.RuntimeDirectory);
        PrivateFile.Write(file, Configuration(way, engine, port));
        try
        {
            await using ChildProcess client = await launcher.StartAsync("The VPN client", engine.Run(file)).ConfigureAwait(false);
            using var handler = new SocketsHttpHandler { Proxy = new WebProxy($"socks5://{IPAddress.Loopback}:{port}") };
            using var http = new HttpClient(handler) { Timeout = Patience };
            http.DefaultRequestHeaders.UserAgent.ParseAdd(OutgoingHttp.UserAgent);
            SpeedTarget target = place is null ? Default : new SpeedTarget(place, place, Requests: 1);
            await WaitAsync(http, target.Upload, way.Title, cancellationToken).ConfigureAwait(false);
            return await new SpeedMeter(http).MeasureAsync(target, Now, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception error) when (error is HttpRequestException or IOException || (error is OperationCanceledException && !cancellationToken.IsCancellationRequested))
        {
            throw OperatorException.Unavailable(
                $"The download through {way.Title} failed: {error.Message} Try another URL with --url.", error);
        }
        finally
        {
            File.Delete(file);
        }
    }

    // The server lets a new user in within a second or two.
    private async Task WaitAsync(HttpClient http, Uri place, string server, CancellationToken cancellationToken)
    {
        for (long begun = time.GetTimestamp(); ;)
        {
            try
            {
                using var question = new HttpRequestMessage(HttpMethod.Head, place);
                using HttpResponseMessage answer = await http.SendAsync(question, cancellationToken).ConfigureAwait(false);
                return;
            }
            catch (HttpRequestException error) when (time.GetElapsedTime(begun) >= Patience)
            {
                throw OperatorException.Unavailable(
                    $"Cannot reach {place.Host} through {server}: {error.Message} Try another URL with --url, "
                        + "or check that the server's VPN service is running.", error);
            }
            catch (HttpRequestException)
            {
                await Task.Delay(Again, time, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    private static string Configuration(ClientServer way, Engine engine, int port)
    {
        JsonObject root = XrayProfile.Configure(new FailoverGroup(way.Title, [way]), DirectSites.None, ClientCore.Xray);
        root["inbounds"] = new JsonArray(new JsonObject { ["listen"] = "127.0.0.1", ["port"] = port, ["protocol"] = "socks", ["settings"] = new JsonObject { ["udp"] = false } });

        // The server is known by its address, and nothing of worth is sent. Newer versions of Xray don't know the key.
        if (engine.Kind is EngineKind.V2Ray && root["outbounds"]![0]!["streamSettings"]!["tlsSettings"] is JsonObject tls)
        {
            tls["allowInsecure"] = true;
        }

        return root.ToJsonString();
    }
}
