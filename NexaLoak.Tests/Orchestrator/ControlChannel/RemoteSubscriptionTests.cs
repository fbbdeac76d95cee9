using System.Net;
using System.Net.NetworkInformation;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Microsoft.Extensions.Logging.Abstractions;
using NexaLoak.Orchestrator;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.ControlChannel.Exit;
using NexaLoak.Orchestrator.Hosting;
using NexaLoak.Tests.Orchestrator.State;
using NexaLoak.Tests.Orchestrator.Vpn;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.ControlChannel;

/// <summary>A server that does not vote gets its users' subscriptions from one that does.</summary>
[Parallelizable]
[Long]
public sealed class RemoteSubscriptionTests
{
    [Test]
    public async Task A_voter_writes_it_for_servers_of_the_fleet_and_for_nobody_else()
    {
        await using GrowingFleet fleet = await GrowingFleet.StartAsync();
        await fleet.AddAsync(2);
        JsonObject document = V2Ray.Document();
        document["inbounds"]![0]!["settings"]!["clients"] = new JsonArray(new JsonObject { ["id"] = "${user}" });
        string file = Path.Combine(fleet.Root, "document.json");
        await File.WriteAllTextAsync(file, document.ToJsonString());
        await fleet.CommandAsync(1, "vpn", "set", file);
        string id = (await fleet.CommandAsync(1, "users", "add", "anna")).Substring("vless://".Length, 36);
        string token = (string)JsonNode.Parse(await fleet.CommandAsync(1, "users", "show", "anna", "--json"))!["subscriptionToken"]!;

        NodeConfiguration exit = NodeConfigurationReader.Read(fleet.FolderOf(2));
        var site = new ExitSite("n2", exit.Tls.Authority, exit.Tls.Key, exit.RevocationFile);
        MemberConfiguration voter = exit.Members.Single(member => member != exit.Self);
        var voters = new VoterList(fleet.Root, [new KnownVoter(voter.Name, 1, voter.Fleet!)], new AuxiliaryFiles(NullLogger<AuxiliaryFiles>.Instance));
        using var connections = new VoterConnections(site, voters);
        Subscription? found = await FindAsync(voters, connections, token);
        Assert.That(Encoding.UTF8.GetString(Convert.FromBase64String(found!.Body)), Does.StartWith($"vless://{id}@{fleet.AddressOf(1)}:"));
        Assert.That(found.ServedUser, Is.EqualTo(1));
        Assert.That(await FindAsync(voters, connections, Guid.NewGuid().ToString()), Is.Null);
        Assert.That(await FindAsync(voters, connections, id), Is.Null, "the UUID");
        Subscription? page = await new RemoteSubscriptions(voters, connections, new FakeRaft(new FakeLog()), TimeProvider.System)
            .FindAsync(new SubscriptionQuery(token) { Accept = "text/html", Language = "ru" }, Eventually.Limit, default);
        Assert.That(page!.Body, Does.Contain("Подписка активна"));

        int before = ConnectionsTo(voter.Fleet!);
        for (int call = 0; call < 10; call++)
        {
            await FindAsync(voters, connections, token);
        }

        Assert.That(ConnectionsTo(voter.Fleet!), Is.LessThan(before + 10), "connections, including closed ones, after ten more calls");

        string stranger = Path.Combine(fleet.Root, "stranger.key");
        using (var key = ECDsa.Create(ECCurve.NamedCurves.nistP256))
        {
            await File.WriteAllTextAsync(stranger, key.ExportPkcs8PrivateKeyPem());
        }

        using var others = new VoterConnections(site with { KeyFile = stranger }, voters);
        Assert.That(
            () => FindAsync(voters, others, token), Throws.TypeOf<OperatorException>().With.Message.Contains("Only servers of the fleet"));
    }

    private static Task<Subscription?> FindAsync(VoterList voters, VoterConnections connections, string token) =>
        new RemoteSubscriptions(voters, connections, new FakeRaft(new FakeLog()), TimeProvider.System)
            .FindAsync(new SubscriptionQuery(token), Eventually.Limit, default);

    private static int ConnectionsTo(IPEndPoint voter) =>
        IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpConnections().Count(one => one.RemoteEndPoint.Equals(voter));
}
