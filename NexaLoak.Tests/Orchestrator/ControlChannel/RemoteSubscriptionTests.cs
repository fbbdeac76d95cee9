using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.ControlChannel;
using NexaLoak.Orchestrator.Features.ControlChannel.Exit;
using NexaLoak.Orchestrator.Hosting;
using NexaLoak.Tests.Orchestrator.Vpn;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.ControlChannel;

/// <summary>A server that does not vote gets its users' subscriptions from one that does.</summary>
[Parallelizable]
[Slow]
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

        NodeConfiguration exit = NodeConfigurationReader.Read(fleet.FolderOf(2));
        Subscription? found = await Calls(exit, exit.Tls.Key).FindAsync(new SubscriptionQuery(id), default);
        Assert.That(Encoding.UTF8.GetString(Convert.FromBase64String(found!.Body)), Does.StartWith($"vless://{id}@{fleet.AddressOf(1)}:"));
        Assert.That(await Calls(exit, exit.Tls.Key).FindAsync(new SubscriptionQuery(Guid.NewGuid().ToString()), default), Is.Null);

        string stranger = Path.Combine(fleet.Root, "stranger.key");
        using (var key = ECDsa.Create(ECCurve.NamedCurves.nistP256))
        {
            await File.WriteAllTextAsync(stranger, key.ExportPkcs8PrivateKeyPem());
        }

        Assert.That(() => Calls(exit, stranger).FindAsync(new SubscriptionQuery(id), default), Throws.TypeOf<OperatorException>().With.Message.Contains("Only servers of the fleet"));
    }

    private static RemoteSubscriptions Calls(NodeConfiguration exit, string key) =>
        new(new VoterCalls(exit.Tls.Authority, key, exit.RevocationFile, () => exit.Members.Where(member => member != exit.Self && member.Fleet is not null).Select(member => member.Fleet!)));
}
