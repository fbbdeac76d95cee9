using System.Globalization;
using System.IO.Compression;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Recovery;
using NUnit.Framework;
using Raft.Core.Log;
using Raft.Core.Node.Snapshots;
using Raft.Storage.Faster;

namespace NexaLoak.Tests.Released;

/// <summary>Snapshots, log entries and backups of a release yield the state hash that the release computed.</summary>
public sealed class ReleasedReplayTests
{
    private const string Version = "a0c6518";
    private const string Rule = "A change of what a command does needs a new command kind.";

    [Test]
    public async Task A_snapshot_and_the_log_behind_it_yield_the_same_state(
        [Values(Version, "e240c47", "a53b0f0", "38d953e", ReleasedVersions.Last)] string version,
        [Values("n1", "n2", "n3")] string node
    )
    {
        using var fleet = new ReleasedFleet(version);
        await AssertReplaysAsync(fleet, node, StoredState(version));
    }

    [Test]
    public async Task A_log_with_provisioning_a_ban_and_a_mesh_yields_the_same_state()
    {
        using var fleet = new ReleasedFleet(Version, "provisioned/fleet.tar.gz");
        await AssertReplaysAsync(fleet, "n1", ReleasedVersions.JsonOf(Version, "provisioned/answers.json")["status"]!["state"]!);
    }

    [Test]
    public async Task The_backup_holds_the_same_state(
        [Values(Version, "e240c47", "a53b0f0", "38d953e", ReleasedVersions.Last)] string version
    )
    {
        using var fleet = new ReleasedFleet(version);
        var backup = OpenedBackup.Read(fleet.PathOf("fleet.backup"), RecoveryFile.Read(fleet.PathOf("backup.key")), "--key");
        FleetView view = FleetSnapshotCodec.Decode(backup.Content.State);
        ulong index = (ulong)ReleasedVersions.JsonOf(version, "answers/snapshot-inspect.json")["index"]!;
        Assert.That(view.StateHash, Is.EqualTo(await ReplayAsync(fleet, "n1", index)));
        IEnumerable<uint> kinds = version == Version ? CommandKinds.Baseline : CommandKinds.Known.Take(view.Fleet.AgreedKinds.Count);
        Assert.That(kinds, Is.EqualTo(view.Fleet.AgreedKinds), "A new kind needs a number above all released ones.");
    }

    [Test]
    [Long]
    public void Random_commands_have_the_same_outcomes()
    {
        using FileStream file = File.OpenRead(ReleasedVersions.PathOf(Version, "random-log.txt.gz"));
        using var log = new StreamReader(new GZipStream(file, CompressionMode.Decompress));
        string[] lines = log.ReadToEnd().Split('\n', StringSplitOptions.RemoveEmptyEntries);
        Assert.That(lines, Is.Not.Empty);
        var state = new FleetState();
        foreach (string[] fields in lines.Select(line => line.Split(' ', 4)))
        {
            ulong index = ulong.Parse(fields[0], CultureInfo.InvariantCulture), term = ulong.Parse(fields[1], CultureInfo.InvariantCulture);
            byte[] payload = Convert.FromBase64String(fields[2]);
            state = index == 1 ? new FleetState() : state;
            CommandReply reply = CommandReply.Parser.ParseFrom(state.Apply(new Entry(term, index, EntryType.Command, payload)).Span);
            string outcome = $"{(reply.Accepted ? "accepted" : "refused")} {state.View.StateHash[..8]}";
            Assert.That(outcome, Is.EqualTo(fields[3]), () => $"{Rule} Entry {index}: {Command.Parser.ParseFrom(payload)} {reply.Reason}");
        }
    }

    private static JsonNode StoredState(string version) => ReleasedVersions.JsonOf(version, "answers/status.json")["state"]!;

    private static async Task AssertReplaysAsync(ReleasedFleet fleet, string node, JsonNode expected) =>
        Assert.That(await ReplayAsync(fleet, node, (ulong)expected["appliedIndex"]!), Is.EqualTo((string)expected["hash"]!), Rule);

    /// <summary>Returns the state hash at a log index.</summary>
    private static async Task<string> ReplayAsync(ReleasedFleet fleet, string node, ulong index)
    {
        await using var storage = FasterRaftStorage.Open(new() { Directory = fleet.StorageOf(node), Identity = $"{fleet.Cluster}/{node}" });
        var state = new FleetState();
        if (storage.Recovered.Snapshot is { } snapshot)
        {
            await using Stream content = storage.OpenSnapshot(snapshot);
            Assert.That(content.ReadByte(), Is.EqualTo(SnapshotSaver.ContentVersion));
            state.Restore(content);
        }

        List<Entry> entries = [];
        storage.Read((storage.Recovered.Snapshot?.Id.Index ?? 0) + 1, index, long.MaxValue, entries);
        foreach (Entry entry in entries.Where(entry => entry.Type == EntryType.Command))
        {
            state.Apply(entry);
        }

        return state.View.StateHash;
    }
}
