using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Demo.Emulators.Cloudflare;
using NexaLoak.Orchestrator.Features.ControlChannel;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Dns;
using NUnit.Framework;
using Raft.Core.Membership;

namespace NexaLoak.Tests.Orchestrator.ControlChannel;

/// <summary>A fleet needs nothing in the zone of its configuration files once it has retired its names there.</summary>
[Parallelizable]
internal sealed class OldZoneTests
{
    [TestCase("", "example.com")]
    [TestCase("vpn.example.com vpn.example.org", "example.com")]
    [TestCase("vpn.example.org vpn.example.com", "vpn.example.org example.org example.com")]
    [TestCase("vpn.example.org", "vpn.example.org example.org")]
    public void Servers_look_for_the_voters_below_the_main_name_and_never_in_a_zone_that_was_left(string names, string zones) =>
        Assert.That(
            string.Join(' ', MeetingPlace.ZonesFor(names.Split(' ', StringSplitOptions.RemoveEmptyEntries), "example.com")),
            Is.EqualTo(zones)
        );

    [TestCase("vpn.example.com", true)]
    [TestCase("vpn.example.org", false)]
    public void The_next_owner_of_the_zone_cannot_point_a_browser_at_the_API(string served, bool isKnown)
    {
        var self = new NodeDescription("c1", "n1", "vpn.example.com", "example.com", "", "", new Dictionary<NodeId, string>());
        FleetData fleet = FleetData.Empty with { Names = FleetNames.None with { Primary = served, Served = [served] } };

        Assert.That(KnownHosts.IsKnown("any.example.com", self, fleet), Is.EqualTo(isKnown));
    }

    [Test]
    [Long]
    [Platform("Linux")]
    public async Task An_exit_node_that_restarts_without_voters_finds_the_restored_fleet_in_the_new_zone()
    {
        CloudflareEmulator cloud = await CloudflareEmulator.StartAsync(
            new() { ZoneName = "example.com", MoreZones = [new("example.org", "active")] },
            default
        );
        await using GrowingFleet fleet = await GrowingFleet.StartAsync(cloud: cloud);
        (string key, string backup) = (Path.Combine(fleet.Root, "backup.key"), Path.Combine(fleet.Root, "fleet.backup"));
        await fleet.AddAsync(2);
        await Eventually.Holds(() => VotersInOldZone().Any(), "the first zone names the voter");
        await fleet.CommandAsync(1, "dns", "use", "vpn.example.org");
        await fleet.CommandAsync(1, "dns", "remove", "vpn.example.com", "--leave-records", "--force");
        string names = Path.Combine(fleet.FolderOf(2), "data", "names");
        await Eventually.Holds(() => File.Exists(names) && File.ReadAllText(names) == "vpn.example.org", "n2 has saved the new name");
        string publicKey = (await ProgramRun.RunAsync("backup", "key", key)).Require("creating a key").Trim();
        await fleet.CommandAsync(1, "backup", "schedule", "--public-key", publicKey);
        await fleet.CommandAsync(1, "backup", "save", backup);
        await fleet.CrashAsync(1);
        await fleet.CrashAsync(2);

        string[] target = ["--authority", fleet.Authority, "--node", $"n4={fleet.AddressOf(4)}", "--out", fleet.FolderOf(4)];
        (await ProgramRun.RunAsync(["backup", "restore", backup, "--key", key, .. target])).Require("restoring");
        await fleet.GiveRuntimeFolderAsync(4);
        fleet.Start(4);
        fleet.Start(2);
        await Eventually.HoldsAsync(async () => await fleet.StatusAsync(4) is { Ready: true, Nodes.Count: 2 }, "n4 leads");
        await fleet.CommandAsync(4, "servers", "confirm");

        await Eventually.HoldsAsync(async () => await fleet.StatusAsync(2) is { Ready: true, Leader: "n4" }, "n2 has found the new voter");
        Assert.That(VotersInOldZone(), Has.None.Contains("n4"));

        IEnumerable<string> VotersInOldZone() => cloud.Records.Where(record => record.Type == "TXT").Select(record => record.Content);
    }
}
