using Google.Protobuf;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Sealing;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Backups;

/// <summary>Makes backups of the fleet's state, its secrets included, which only the holder of the backup key can open.</summary>
/// <param name="common">What a new server is configured from.</param>
/// <param name="self">This node.</param>
/// <param name="state">What the fleet knows.</param>
/// <param name="boxes">Puts the state key into a box.</param>
/// <param name="raft">Knows the term.</param>
/// <param name="time">Tells when it is made.</param>
internal sealed class BackupMaker(CommonConfiguration common, NodeDescription self, FleetState state, IStateKeyBoxes boxes, IRaft raft, TimeProvider time)
{
    /// <summary>Whom the box with the state key is for.</summary>
    public const string Recipient = "backup";

    /// <summary>Makes one, in blocks that are created when they are enumerated.</summary>
    public IEnumerable<byte[]> Make(BackupPlan plan)
    {
        FleetView view = state.View;
        var backup = new FleetBackup
        {
            Cluster = self.Cluster,
            TimeUnixMs = time.GetUtcNow().ToUnixTimeMilliseconds(),
            Node = self.Name,
            Version = StatusReader.Version,
            Term = raft.Status.Term,
            KeyBox = boxes.BoxFor(Recipient, ByteString.CopyFrom(plan.Key)),
            Configuration = common.For(view.Fleet).ToJsonString(),
        };
        IEnumerable<FleetBackup> parts = SnapshotParts.Of(view).Select(part => new FleetBackup { State = part }).Prepend(backup);
        return BackupFile.Seal(parts.Select(part => part.ToByteArray()), plan.Key);
    }

    /// <summary>A name for one that is made now.</summary>
    public string NameNow() => FormattableString.Invariant($"nexaloak-{self.Cluster}-{time.GetUtcNow():yyyyMMdd'T'HHmmss'Z'}.backup");
}
