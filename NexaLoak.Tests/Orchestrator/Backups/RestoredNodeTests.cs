using System.Net;
using NexaLoak.Orchestrator;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Recovery;
using NexaLoak.Orchestrator.Sealing;
using NexaLoak.Tests.Released;
using NUnit.Framework;
using Raft.Transport.Grpc.Security;

namespace NexaLoak.Tests.Orchestrator.Backups;

/// <summary>Opens and restores a backup of the last released version, whose fleet has no recovery file.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class RestoredNodeTests : IDisposable
{
    private readonly ReleasedFleet _fleet = new(ReleasedVersions.Last);

    public void Dispose() => _fleet.Dispose();

    [Test]
    public void A_backup_that_cannot_be_opened_is_refused_with_the_cause()
    {
        BackupFile.MakeKey(_fleet.PathOf("other.key"));
        byte[] backup = File.ReadAllBytes(_fleet.PathOf("fleet.backup"));
        File.WriteAllBytes(_fleet.PathOf("short"), backup[..100]);
        File.WriteAllBytes(_fleet.PathOf("half"), backup[..(backup.Length / 2)]);

        Assert.That(Open("fleet.backup", "other.key", "backup.key").Content.Cluster, Is.EqualTo(_fleet.Cluster));
        Assert.That(Refusal("fleet.backup", "other.key"), Does.Contain("encrypted for another key").And.Contain("With --key"));
        Assert.That(Refusal("short", "backup.key"), Does.Contain("truncated"));
        Assert.That(Refusal("half", "backup.key"), Does.Contain("truncated"));
        Assert.That(Refusal("backup.key", "backup.key"), Does.Contain("is not a backup"));
        Assert.That(Refusal("backup.key", "fleet.backup"), Does.Contain("is not a recovery file"));
    }

    [TestCase(true)]
    [TestCase(false)]
    public async Task Only_the_old_CA_keeps_the_revocations_and_the_trust_of_the_exit_nodes(bool isKept)
    {
        string directory = _fleet.PathOf(isKept ? "" : "new");
        (OpenedBackup backup, FleetData restored) = await RestoreAsync(directory, "127.0.1.9");

        string advice = string.Join('\n', RestoreAdvice.Of(backup, directory, [.. restored.Membership.Unconfirmed], awaitsFinish: false));
        Assert.That(restored.Users.Users.Keys, Is.EqualTo(backup.Fleet.Users.Users.Keys).And.Not.Empty);
        Assert.That(restored.Membership.Revocations.IsEmpty, Is.EqualTo(!isKept));
        Assert.That(advice, Does.Contain("n4").And.Contain("nexaloak servers confirm"));
        Assert.That(advice.Contains("They trust another CA", StringComparison.Ordinal), Is.EqualTo(!isKept));
    }

    [Test]
    public async Task An_exit_node_that_was_reinstalled_gives_up_its_address()
    {
        (_, FleetData restored) = await RestoreAsync(_fleet.PathOf(""), Open("fleet.backup", "backup.key").Fleet.Nodes["n4"].Address);

        Assert.That(restored.Nodes.Keys, Does.Not.Contain("n4"));
        Assert.That(restored.Membership.Unconfirmed, Does.Not.Contain("n4"));
    }

    private async Task<(OpenedBackup Backup, FleetData Restored)> RestoreAsync(string directory, string address)
    {
        OpenedBackup backup = Open("fleet.backup", "backup.key");
        SavedAuthority.Provide(directory, _fleet.Cluster, saved: null);
        using ClusterCertificateAuthority authority = SavedAuthority.Load(directory);
        return (backup, await new RestoredNode(backup, authority, "n9", IPAddress.Parse(address)).WriteAsync(_fleet.PathOf("n9")));
    }

    private OpenedBackup Open(string file, params string[] keys) =>
        OpenedBackup.Read(_fleet.PathOf(file), RecoveryFile.Read(keys.Select(_fleet.PathOf)), "--key");

    private string Refusal(string file, string key) => Assert.Throws<OperatorException>(() => Open(file, key))!.Message;
}
