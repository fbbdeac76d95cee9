using NexaLoak.Orchestrator;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Recovery;
using NexaLoak.Orchestrator.Up;
using NexaLoak.Orchestrator.Up.Preflight;
using NexaLoak.Tests.Released;
using NUnit.Framework;
using static NexaLoak.Tests.Orchestrator.Up.Samples;

namespace NexaLoak.Tests.Orchestrator.Up;

/// <summary>When <c>nexaloak up --restore</c> installs a backup, here one of the last released version.</summary>
public sealed class RestoreCheckTests
{
    private static readonly OpenedBackup Backup = Open();
    private static readonly KnownFleet Lost = NoFleet with { Identity = new FleetIdentity(Backup.Content.Cluster, null, null) };
    private static readonly KnownFleet Running = Lost with { Status = Fleet(1).Status };

    [Test]
    public void The_first_empty_server_gets_the_backup_and_no_server_gets_an_old_name()
    {
        ServerFacts[] servers = [Empty(7), Empty(1)];
        Assert.That(RestoreCheck.IsDue(Backup, servers, Lost, lastRestored: null));
        Assert.That(RestoreCheck.IsDue(Backup, servers, Lost, Backup.Id), "the restored fleet was lost too");

        IReadOnlyList<PlannedServer> plan = ServerPlanner.Plan(servers, Lost with { IsToBeRestored = true, UsedNames = ["n2", "n4"] });
        Assert.That(plan.Select(server => (server.Name, server.Founds)), Is.EqualTo([("n3", true), ("n5", false)]));
    }

    [Test]
    public void An_interrupted_restore_continues() => Assert.That(RestoreCheck.IsDue(Backup, [Member(5)], Running, Backup.Id), Is.False);

    [Test]
    public void It_also_continues_with_a_backup_that_the_restored_voter_has_made_since()
    {
        KnownFleet restored = Running with { Status = Running.Status! with { Node = Backup.Content.Node } };

        Assert.That(RestoreCheck.IsDue(Backup, [Member(1)], restored, "an earlier backup", isUnfinished: true), Is.False);
        Assert.That(Refusal(restored, "an earlier backup", Member(1)), Does.Contain("second fleet"));
    }

    [Test]
    public void A_restore_that_would_split_a_fleet_is_refused()
    {
        KnownFleet leaderless = Running with { Status = Running.Status! with { Picture = new PictureStatus(false, null, null) } };

        Assert.That(Refusal(Running, Backup.Id, Empty(7)), Does.Contain("n1 is still running").And.Contain("leave out --restore"));
        Assert.That(Refusal(Running, "another backup", Member(1)), Does.Contain("second fleet"));
        Assert.That(Refusal(leaderless, null, Empty(7)), Does.Contain("'nexaloak node recover'"));
        Assert.That(Refusal(Lost, null, Empty(7), Member(2, isActive: false)), Does.StartWith("h2 has the node n2"));
        Assert.That(Refusal(Lost, null, Member(2, isActive: false)), Does.Match("data is damaged.*backups.*tar .*rm -rf.*restore again"));
        Assert.That(Refusal(Unfounded, null, Empty(7)), Does.Contain("belongs to the fleet nl-1").And.Contain("--out"));
    }

    [Test]
    public void The_domain_is_one_of_the_backup()
    {
        Assert.That(RestoreCheck.NameOf(Backup, ""), Is.EqualTo("vpn.example.com"));
        Assert.That(RestoreCheck.NameOf(Backup, "vpn.example.com"), Is.EqualTo("vpn.example.com"));
        Assert.That(() => RestoreCheck.NameOf(Backup, "new.example.org"), Throws.Exception.Message.Contains("dns use new.example.org"));
    }

    [Test]
    public void Without_the_option_a_lost_fleet_is_pointed_to_it_and_nothing_is_to_be_deleted() =>
        Assert.That(
            Assert.Throws<OperatorException>(() => ServerPlanner.Plan([Empty(7)], Unfounded with { IsFounded = true }))!.Message,
            Does.Contain("--restore").And.Not.Contain("delete")
        );

    private static string Refusal(KnownFleet fleet, string? lastRestored, params ServerFacts[] servers) =>
        Assert.Throws<OperatorException>(() => RestoreCheck.IsDue(Backup, servers, fleet, lastRestored))!.Message;

    private static OpenedBackup Open()
    {
        using var fleet = new ReleasedFleet(ReleasedVersions.Last);
        return OpenedBackup.Read(fleet.PathOf("fleet.backup"), RecoveryFile.Read(fleet.PathOf("backup.key")), "--recovery-file");
    }
}
