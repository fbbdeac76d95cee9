using System.Collections.Immutable;
using Google.Protobuf;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Orchestrator.Fleet.Traffic;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Sealing;
using Raft.Core.Membership;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Secrets;

/// <summary>
/// While this node leads, sees to it that exactly those servers have the state key that vote or are about to. Whenever that changes there is another key, and all secrets
/// are sealed with it: who has left can read nothing that was set later. The leader creates no key that it cannot read itself, and a leader
/// that cannot read the secrets transfers its leadership to a voter that can.
/// </summary>
internal sealed partial class StateKeyController(
    IRaft raft, FleetState state, FleetProposer proposer, SecretStore store, TimeProvider time, ILogger<StateKeyController> logger)
    : LeaderController(raft, time, logger)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    // An attempt blocks proposals for up to an election timeout.
    private static readonly TimeSpan TransferInterval = TimeSpan.FromSeconds(10);

    private long? _attemptedAt;
    private int _attempts;

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.NowAndEvery(Interval);

    /// <inheritdoc/>
    protected override void BeginRun() => (_attemptedAt, _attempts) = (null, 0);

    /// <inheritdoc/>
    protected override async Task ReconcileAsync(ulong term, CancellationToken lost)
    {
        FleetData fleet = state.View.Fleet;
        StateKey? current = store.KeyIn(fleet.Secrets);
        if (current is null && !fleet.Secrets.Secrets.IsEmpty)
        {
            await TransferAsync(fleet, lost).ConfigureAwait(false);
            return;
        }

        Health.Report(null);
        if (!CommandKinds.IsAgreed(fleet, Command.KindOneofCase.ReplaceStateKey) || fleet.Membership.Voters.IsEmpty
            || fleet.NodeByRaftId(Raft.Id.Value) is not { } self)
        {
            return;
        }

        // The leader knows every key that it creates, so only its successor can take the key from a leader that leaves.
        ImmutableSortedDictionary<string, ByteString> readers = Readers(fleet, proposer.NowUnixMs).SetItem(self.Name, store.SealKey);
        if (self.Profile.SealKey == store.SealKey && !HaveKey(fleet.Secrets, readers))
        {
            await ReplaceAsync(fleet.Secrets, current, readers, term, lost).ConfigureAwait(false);
        }
    }

    /// <summary>The servers that are to have the key, with their seal keys.</summary>
    public static ImmutableSortedDictionary<string, ByteString> Readers(FleetData fleet, long nowUnixMs) =>
        fleet.Nodes.Values.Where(node => IsReader(fleet, node, nowUnixMs))
            .ToImmutableSortedDictionary(node => node.Name, node => node.Profile.SealKey, StringComparer.Ordinal);

    // A voter that is leaving serves users and subscriptions until its removal is due, and needs the secrets for that.
    private static bool IsReader(FleetData fleet, FleetNode node, long nowUnixMs) =>
        !node.Profile.SealKey.IsEmpty
        && (!fleet.Server(node).IsLeaving
            ? fleet.Membership.Votes(node) || node.SummonedUnixMs != 0
            : fleet.Membership.Votes(node) && !Removals.IsDue(fleet, node, nowUnixMs) && !SeizedTraffic.IsSeized(fleet, node));

    private static bool HaveKey(FleetSecrets secrets, ImmutableSortedDictionary<string, ByteString> readers) =>
        secrets.KeyNumber > 0 && readers.SequenceEqual(secrets.Boxes.Select(box => KeyValuePair.Create(box.Key, box.Value.SealKey)));

    private async Task TransferAsync(FleetData fleet, CancellationToken lost)
    {
        Health.Report(new OperatorException("This server is the leader, but cannot read the fleet's secrets. See 'nexaloak status'."));
        FleetNode[] holders =
            [.. KeyHolders.Voters(fleet).Where(node => node.RaftId != Raft.Id.Value && !fleet.Server(node).IsDisconnected)];
        if (holders.Length == 0 || (_attemptedAt is { } last && Time.GetElapsedTime(last) < TransferInterval))
        {
            return;
        }

        FleetNode target = holders[_attempts++ % holders.Length];
        LogTransfer(target.Name);
        try
        {
            await Raft.HandOverAsync(new NodeId(target.RaftId), Time, lost).ConfigureAwait(false);
        }
        catch (LeadershipTransferException error)
        {
            LogNotTransferred(target.Name, error.Message);
        }

        _attemptedAt = Time.GetTimestamp();
    }

    private async Task ReplaceAsync(
        FleetSecrets secrets, StateKey? current, ImmutableSortedDictionary<string, ByteString> readers, ulong term, CancellationToken lost)
    {
        var next = StateKey.Create(secrets.KeyNumber + 1);
        var replace = new ReplaceStateKey { Replaces = secrets.Version };
        replace.Boxes.AddRange(
            readers.Select(reader => new KeyBox(reader.Value, store.BoxFor(next, reader.Key, reader.Value)).ToRecord(reader.Key)));
        if (current is not null)
        {
            replace.Secrets.AddRange(
                store.Reseal(secrets, current, next).Select(secret => new SecretRecord { Name = secret.Name, Sealed = secret.Sealed }));
        }

        await proposer.ProposeAsync(new Command { ReplaceStateKey = replace }, term, lost).ConfigureAwait(false);
        LogReplaced(next.Number, string.Join(", ", readers.Keys));
    }

    [LoggerMessage(
        LogLevel.Information, "The fleet's secrets are now sealed with state key {Number}. Servers that have the key: {Readers}.")]
    private partial void LogReplaced(ulong number, string readers);

    [LoggerMessage(LogLevel.Warning, "This server cannot read the fleet's secrets, and transfers leadership to {Target}.")]
    private partial void LogTransfer(string target);

    [LoggerMessage(LogLevel.Warning, "Leadership was not transferred to {Target}: {Reason}")]
    private partial void LogNotTransferred(string target, string reason);
}
