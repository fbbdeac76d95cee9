using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Demo.Processes;
using NexaLoak.Tests.Orchestrator.ControlChannel;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Edge;

/// <summary>An entry server with Xray, REALITY and HAProxy. n1 votes, n2 is an exit node, and n3 changes its role.</summary>
[Platform("Linux")]
[Parallelizable]
[Long]
internal sealed class EntryFleetTests
{
    private const string Domain = "vpn.example.com";

    [Test]
    public async Task Pages_and_subscriptions_load_through_an_entry_server_while_an_exit_is_stopped()
    {
        string xray = Prerequisites.Program("xray");
        Prerequisites.Program("/usr/sbin/haproxy");
        await using WebApplication website = StubServer.Build();
        website.Run(context => context.Response.WriteAsync("the page"));
        await website.StartAsync();
        await using GrowingFleet fleet = await GrowingFleet.StartAsync(runsXray: true);
        await ConfigureAsync(fleet, new Uri(website.Urls.Single()));
        DemoUser anna = await DemoUser.AddAsync(Path.Combine(fleet.FolderOf(1), "data"), new UserRequest("anna"), default);
        await fleet.AddAsync(2);
        await fleet.AddAsync(3);
        await Eventually.Holds(() => fleet.Addresses.Count() == 3, "all servers serve");
        string[] secrets = [anna.Id.ToString(), anna.Token, "privateKey", "BEGIN CERTIFICATE-----\n" + CertificateStart(fleet)];
        Assert.That(Held(), Is.EquivalentTo(secrets));

        Assert.That(
            await fleet.CommandAsync(1, "entry", "on", "n3", "--dry-run"),
            Does.Contain("has held").And.EndWith("Nothing was changed.")
        );
        Assert.That((await ServerAsync(fleet, "n3")).Entry, Is.False);
        await fleet.CommandAsync(1, "entry", "on", "n3");
        await Eventually.HoldsAsync(
            async () => (await fleet.StatusAsync(3))?.Verdict!.Headline == "n3 is forwarding, and is connected to the fleet",
            "n3 runs as an entry server"
        );
        Assert.That(Held(), Is.Empty);

        JsonNode link = (
            await Eventually.ReadsAsync(() => FindLinkAsync(fleet, anna, "via Server 3"), found => found is not null, "n3 is listed")
        )!;
        int port = Alone.FreePort();
        link["inbounds"] = JsonNode.Parse($$"""[{ "protocol": "socks", "listen": "127.0.0.1", "port": {{port}} }]""");
        string file = Path.Combine(fleet.Root, "client.json");
        await File.WriteAllTextAsync(file, link.ToJsonString());
        using ProgramRun client = ProgramRun.StartCommand(xray, "run", "-c", file);
        await Eventually.HoldsAsync(() => LoadsAsync(port), "a page loads through n3");

        string used = JsonNode.Parse(await fleet.CommandAsync(3, "edge", "--json"))!.AsArray().MaxBy(exit => (long)exit!["total"]!)![
            "server"
        ]!.ToString();
        await fleet.CommandAsync(1, "vpn", "stop", used);
        await Eventually.HoldsAsync(async () => (await ServerAsync(fleet, used)).State == "down", $"{used} has stopped");
        Assert.That(await LoadsAsync(port), Is.True);
        Assert.That(await FindLinkAsync(fleet, anna, "via Server 3"), Is.Not.Null);
        Assert.That(Held(), Is.Empty);

        await fleet.CommandAsync(1, "entry", "off", "n3");
        await Eventually.HoldsAsync(
            async () => await FindLinkAsync(fleet, anna, "Server 3") is not null && Held().Contains(anna.Token),
            "n3 serves"
        );

        string[] Held()
        {
            string[] contents =
            [
                .. ((string[])[fleet.FolderOf(3), fleet.RuntimeOf(3)])
                    .SelectMany(directory => Directory.EnumerateFiles(directory, "*", SearchOption.AllDirectories))
                    .Select(Read),
            ];
            return Array.FindAll(secrets, secret => contents.Any(content => content.Contains(secret, StringComparison.Ordinal)));
        }
    }

    // Skips sockets, programs, and files that the node has just replaced.
    private static string Read(string file)
    {
        try
        {
            return new FileInfo(file).Length is > 0 and < 1_000_000 ? File.ReadAllText(file) : "";
        }
        catch (FileNotFoundException)
        {
            return "";
        }
    }

    private static string CertificateStart(GrowingFleet fleet) => File.ReadAllLines(Path.Combine(fleet.Root, "site.pem"))[1];

    private static async Task ConfigureAsync(GrowingFleet fleet, Uri website)
    {
        string certificate = Path.Combine(fleet.Root, "site.pem");
        await File.WriteAllTextAsync(certificate, SelfSigned.Pem(Domain, Domain));
        await fleet.CommandAsync(1, "secrets", "set", "domain-tls", "--file", certificate);

        // All servers share one machine, whose addresses users may not reach.
        JsonNode config = JsonNode.Parse(await fleet.CommandAsync(1, "vpn", "preset", "reality", "--print"))!;
        config["inbounds"]!.AsArray().Where(one => one!["port"] is not null).ToList().ForEach(one => one!["listen"] = "${address}");
        config["outbounds"]![0]!["settings"] = new JsonObject { ["redirect"] = website.Authority };
        string file = Path.Combine(fleet.Root, "service.json");
        await File.WriteAllTextAsync(file, config.ToJsonString());
        await fleet.CommandAsync(1, "vpn", "set", file);
    }

    private static async Task<ServerStatus> ServerAsync(GrowingFleet fleet, string name) =>
        (await fleet.StatusAsync(1))!.Servers!.Single(server => server.Id == name);

    // Opens the subscription URL as a user who reaches only n3.
    private static async Task<JsonNode?> FindLinkAsync(GrowingFleet fleet, DemoUser user, string title)
    {
        using SocketsHttpHandler handler = DemoUser.CreateHandler();
        handler.ConnectCallback = async (context, cancellation) =>
        {
            var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
            await socket.ConnectAsync(fleet.AddressOf(3), context.DnsEndPoint.Port, cancellation);
            return new NetworkStream(socket, ownsSocket: true);
        };
        return await GetAsync(handler, $"{user.Url}/xray") is { } profile
            ? JsonNode.Parse(profile)!.AsArray().FirstOrDefault(config => (string?)config!["remarks"] == title)
            : null;
    }

    private static async Task<bool> LoadsAsync(int socksPort)
    {
        using var handler = new SocketsHttpHandler { Proxy = new WebProxy($"socks5://127.0.0.1:{socksPort}") };
        return await GetAsync(handler, "http://website.example.com/") == "the page";
    }

    private static async Task<string?> GetAsync(SocketsHttpHandler handler, string url)
    {
        using var http = new HttpClient(handler, disposeHandler: false);
        try
        {
            return await http.GetStringAsync(new Uri(url));
        }
        catch (HttpRequestException)
        {
            return null;
        }
    }
}
