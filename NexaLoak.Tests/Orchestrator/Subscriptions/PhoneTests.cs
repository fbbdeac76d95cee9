using System.Globalization;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Tests.Orchestrator.Vpn;
using NUnit.Framework;
using Raft.Jepsen.Running.Namespaces;

namespace NexaLoak.Tests.Orchestrator.Subscriptions;

/// <summary>A fleet of three servers in one network, and a phone in another.</summary>
[Long]
public sealed class PhoneTests
{
    private const string Phone = "203.0.113.9";
    private const int Port = 443;
    private static readonly string Token = new('t', 40);
    private static readonly IPAddress[] Servers = [.. Enumerable.Range(1, 3).Select(number => IPAddress.Parse(string.Create(CultureInfo.InvariantCulture, $"203.0.113.{number}")))];

    [Test]
    public async Task A_user_of_one_server_uses_all_also_when_one_has_died_and_loses_all_sessions_at_once()
    {
        V2Ray.Require();
        using PrivateNamespace here = VirtualWire.OpenNetwork(), there = VirtualWire.OpenNetwork();
        await VirtualWire.LayAsync(here, Servers.Select(server => server.ToString()), there, [Phone]);
        using ByteSource source = await here.DoAsync(() => new ByteSource());
        using ProgramRun cloud = await here.DoAsync(() => ProgramRun.Start("emulate", "cloudflare", "--zone", "example.com", "--token", Token, "--json"));
        await Eventually.Holds(() => cloud.Output.Count > 0, "it says where it listens");
        var api = new Uri(JsonElement.Parse(cloud.Output.First()).GetProperty("api").GetString()!);
        using var files = new FleetFiles(plan => plan with { Nodes = [.. Servers.Select((address, i) => new PlannedNode($"n{i + 1}", address))], VpnPort = Port, Token = Token, DnsApi = api });
        ProgramRun[] nodes = await Task.WhenAll(Servers.Select((_, i) => here.DoAsync(() => Serve(files, i + 1))));
        try
        {
            string document = Path.Combine(files.Root, "document.json");
            File.WriteAllText(document, Document(source).ToString());
            await Eventually.HoldsAsync(async () => (await RunAsync(files, 1, "vpn", "set", document)).ExitCode == 0, "the fleet takes the document");
            ProgramResult added = await RunAsync(files, 1, "users", "add", "anna");
            (string token, string user) = (new Uri(added.Output[0]).AbsolutePath.Trim('/'), new Uri(added.Output[1]).UserInfo);

            Stream[] sessions = await Task.WhenAll(Servers.Select(server => GetInAsync(there, server, user)));
            await ProgramRun.SignalAsync(nodes[2].Pid, "KILL");
            foreach (IPAddress server in Servers[..2])
            {
                await Eventually.HoldsAsync(
                    async () => await CountServersAsync(there, server, token) == 2,
                    $"the subscription at {server} goes on without the dead one");
            }

            Assert.That((await RunAsync(files, 2, "users", "remove", "anna")).ExitCode, Is.Zero);
            foreach (Stream session in sessions)
            {
                Assert.That(await EndsAsync(session), Is.True);
            }
        }
        finally
        {
            Array.ForEach(nodes, node => node.Dispose());
        }
    }

    private static ProgramRun Serve(FleetFiles files, int node)
    {
        string folder = Path.Combine(files.Fleet, $"n{node}");
        SiteCertificate.Write(folder);
        string config = Path.Combine(folder, FleetFolder.ConfigurationFile);
        JsonNode root = JsonNode.Parse(File.ReadAllText(config))!;
        root["vpn"]!["run"] = "child";
        root["detection"]!["checkTargets"] = new JsonArray();
        root["api"]!["listen"] = $"{Servers[node - 1]}:{files.Api.Port}";
        File.WriteAllText(config, root.ToJsonString());
        return ProgramRun.Start("serve", "--config", config);
    }

    private static JsonObject Document(ByteSource source)
    {
        JsonObject document = V2Ray.Document();
        JsonNode inbound = document["inbounds"]![0]!;
        inbound["settings"]!["clients"] = new JsonArray(new JsonObject { ["id"] = "${user}" });
        inbound["streamSettings"] = SiteCertificate.Settings();
        document["outbounds"]![0]!["settings"] = new JsonObject { ["redirect"] = source.Place };
        return document;
    }

    private static Task<ProgramResult> RunAsync(FleetFiles files, int node, string command, string verb, string subject) =>
        ProgramRun.RunAsync(command, verb, subject, "--config", Path.Combine(files.Fleet, $"n{node}", FleetFolder.ConfigurationFile));

    // A session that has carried something and stays open.
    private static async Task<Stream> GetInAsync(PrivateNamespace phone, IPAddress server, string user)
    {
        Stream? session = null;
        await Eventually.HoldsAsync(
            async () =>
            {
                try
                {
                    session = await ConnectAsync(phone, server);
                    await session.WriteAsync(ByteSource.Request(user, megabytes: int.MaxValue));
                    await session.ReadExactlyAsync(new byte[1_000]).AsTask().WaitAsync(Eventually.Limit);
                    return true;
                }
                catch (Exception error) when (error is IOException or SocketException)
                {
                    // The server is not there yet, or does not know the user.
                    return false;
                }
            },
            $"the user gets through {server}");
        return session!;
    }

    private static async Task<int> CountServersAsync(PrivateNamespace phone, IPAddress server, string token)
    {
        await using Stream stream = await ConnectAsync(phone, server);
        await stream.WriteAsync(Encoding.ASCII.GetBytes($"GET /{token} HTTP/1.1\r\nHost: vpn.example.com\r\n\r\n"));
        using var reader = new StreamReader(stream);
        string body = (await reader.ReadToEndAsync().WaitAsync(Eventually.Limit)).Split("\r\n\r\n")[^1];
        string[] links = Encoding.UTF8.GetString(Convert.FromBase64String(body)).Split('\n');
        return links.Count(link => new Uri(link).HostNameType == UriHostNameType.IPv4);
    }

    private static async Task<SslStream> ConnectAsync(PrivateNamespace phone, IPAddress server)
    {
        Socket socket = await phone.DoAsync(() => new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp));
        await socket.ConnectAsync(server, Port);
        var stream = new SslStream(new NetworkStream(socket, ownsSocket: true), leaveInnerStreamOpen: false, SiteCertificate.IsSame);
        await stream.AuthenticateAsClientAsync(SiteCertificate.Domain);
        return stream;
    }

    // It has no end of its own.
    private static async Task<bool> EndsAsync(Stream session)
    {
        using var patience = new CancellationTokenSource(Eventually.Limit);
        byte[] piece = new byte[ByteSource.Megabyte];
        try
        {
            while (await session.ReadAsync(piece, patience.Token) > 0)
            {
                // What was on its way.
            }

            return true;
        }
        catch (IOException)
        {
            return true;
        }
        catch (OperationCanceledException)
        {
            return false;
        }
    }
}
