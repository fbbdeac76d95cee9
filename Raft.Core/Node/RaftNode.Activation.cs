using Raft.Core.Consensus;
using Raft.Core.Membership;

namespace Raft.Core.Node;

// Activates a state machine version. That is a configuration entry, so it is ordered with membership changes and is in every snapshot.
public sealed partial class RaftNode
{
    private readonly Dictionary<NodeId, (ulong Version, long Tick)> _announced = [];

    // Also from before a call, so it decides nothing. It completes a refusal, which the first old member's announcement causes.
    private readonly Dictionary<NodeId, ulong> _lastAnnounced = [];

    private void TakeAnnouncement(in Message message)
    {
        if (!message.AnnouncesVersion || !_core.Configuration.Contains(message.From))
        {
            return;
        }

        _lastAnnounced[message.From] = message.SupportedVersion;
        if (_changes.Count > 0 || _isFounding)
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

        NodeId[] silent = [.. _core.Configuration.Members.Where(member => VersionOf(member, call) is null)];
        string old = NameOlderThan(version, _core.Configuration.Members, call);
        string? problem =
            version < _core.Configuration.StateVersion ? $"version {_core.Configuration.StateVersion} is active already"
            : old.Length > 0 ? $"update {old} first"
            : silent.Length > 0 && _ticksSeen - call.FirstTick > ForwardTicks ? $"start or remove {Names(silent)} first"
            : null;
        if (problem is not null)
        {
            call.Fail(new MembershipChangeException(ConfigurationStatus.Refused, $"Version {version} cannot be activated: {problem}."));
            return false;
        }

        return silent.Length > 0 || ProposeStep(call);

        static string Names(NodeId[] members) => string.Join(", ", members.Select(static member => $"node {member}"));
    }

    /// <summary>
    /// Promotes learners only once they have announced the active version. One that is too old may catch up with an earlier snapshot,
    /// and would then stop as a voter. Returns false when the call has ended.
    /// </summary>
    private bool ProposeIfSupported(MembershipCall call)
    {
        ClusterConfiguration now = _core.Configuration;
        if (now.StateVersion == 1 || _core.Role != Role.Leader)
        {
            return ProposeStep(call);
        }

        NodeId[] promoted =
        [
            .. call
                .Step.Operations.Where(static step => step.Kind == ConfigurationOperationKind.AddVoter)
                .Select(static step => step.Id)
                .Intersect(now.Learners),
        ];
        if (NameOlderThan(now.StateVersion, promoted, call) is { Length: > 0 } old)
        {
            string reason = $"State machine version {now.StateVersion} is active: update {old} first. Until then, it stays a learner.";
            call.Fail(new MembershipChangeException(ConfigurationStatus.Refused, reason));
            return false;
        }

        bool isCurrent = (call.ExpectedIndex ?? _core.ConfigurationIndex) == _core.ConfigurationIndex;
        if (isCurrent && promoted.Any(learner => VersionOf(learner, call) is null))
        {
            call.WaitFrom(_core.ConfigurationIndex);
            return true;
        }

        return ProposeStep(call);
    }

    /// <summary>Ignores an announcement that is older than the call, because the member may have been replaced since.</summary>
    private ulong? VersionOf(NodeId member, MembershipCall call) =>
        member == Id && !AwaitsComparison ? (ulong)_versions.Supported
        : _announced.TryGetValue(member, out (ulong Version, long Tick) last) && last.Tick > call.FirstTick ? last.Version
        : null;

    /// <summary>Empty until a member is known to be too old. Then it also names those that were too old when they last responded.</summary>
    private string NameOlderThan(int version, IReadOnlyList<NodeId> members, MembershipCall call) =>
        !members.Any(member => VersionOf(member, call) < (ulong)version)
            ? ""
            : string.Join(
                ", ",
                from member in members
                let supported = VersionOf(member, call) ?? (_lastAnnounced.TryGetValue(member, out ulong last) ? last : (ulong?)null)
                where supported < (ulong)version
                select $"node {member} (version {supported})"
            );
}
