using Raft.Core.Consensus;
using Raft.Core.Membership;

namespace Raft.Core.Node;

// Activates a state machine version. That is a configuration entry, so it is ordered with membership changes and is in every snapshot.
public sealed partial class RaftNode
{
    private readonly Dictionary<NodeId, (ulong Version, long Tick)> _announced = [];

    private void TakeAnnouncement(in Message message)
    {
        if (_changes.Count > 0 && message.AnnouncesVersion && _core.Configuration.Contains(message.From))
        {
            _announced[message.From] = (message.SupportedVersion, _ticksSeen);
        }
    }

    /// <summary>Proposes an activation once every member has announced its support. Returns false when the call has ended.</summary>
    private bool Activate(MembershipCall call, int version)
    {
        if (version == _versions.Active)
        {
            call.Complete(_core.Configuration);
            return false;
        }

        if (_core.Role != Role.Leader)
        {
            call.Fail(new NotLeaderException(_core.Leader));
            return false;
        }

        // A member may have been rolled back since an announcement that is older than the call.
        long began = call.FirstTick ??= _ticksSeen;
        NodeId[] silent = [.. _core.Configuration.Members.Where(member => VersionOf(member) is null)];
        NodeId[] old = [.. _core.Configuration.Members.Where(member => VersionOf(member) < (ulong)version)];
        string? problem =
            version < _core.Configuration.StateVersion ? $"version {_core.Configuration.StateVersion} is active already"
            : old.Length > 0 ? $"update {Names(old)} first"
            : silent.Length > 0 && _ticksSeen - began > ForwardTicks ? $"start or remove {Names(silent)} first"
            : null;
        if (problem is not null)
        {
            call.Fail(new MembershipChangeException(ConfigurationStatus.Refused, $"Version {version} cannot be activated: {problem}."));
            return false;
        }

        return silent.Length > 0 || ProposeStep(call);

        ulong? VersionOf(NodeId member) =>
            member == Id ? (ulong)_versions.Supported
            : _announced.TryGetValue(member, out (ulong Version, long Tick) last) && last.Tick > began ? last.Version
            : null;

        static string Names(NodeId[] members) => string.Join(", ", members.Select(static member => $"node {member}"));
    }
}
