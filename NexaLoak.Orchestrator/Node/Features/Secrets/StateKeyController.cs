using System.Collections.Immutable;
using System.Security.Cryptography;
using Google.Protobuf;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Orchestrator.Fleet.Traffic;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Sealing;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Secrets;

/// <summary>
/// While this node leads, sees to it that exactly those servers have the state key that vote or are about to. Whenever that changes there is another key, and all secrets
/// are sealed with it: who has left can read nothing that was set later.
/// </summary>
internal sealed partial class StateKeyController(
    IRaft raft, FleetState state, FleetProposer proposer, SecretStore store, TimeProvider time, ILogger<StateKeyController> logger)
    : LeaderController(raft, time, logger)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private bool _isTold;

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.NowAndEvery(Interval);

    /// <inheritdoc/>
    protected override async Task ReconcileAsync(ulong term, CancellationToken lost)
    {
        FleetData fleet = state.View.Fleet;
        if (CommandKinds.IsAgreed(fleet, Command.KindOneofCase.ReplaceStateKey)
            && Readers(fleet, proposer.NowUnixMs) is { IsEmpty: false } readers && !HaveKey(fleet.Secrets, readers))
        {
            await ReplaceAsync(fleet.Secrets, readers, term, lost).ConfigureAwait(false);
        }
    }

    /// <summary>The servers that are to have the key, with their seal keys.</summary>
    public static ImmutableSortedDictionary<string, ByteString> Readers(FleetData fleet, long nowUnixMs) => fleet.Membership.Voters.IsEmpty
        ? ImmutableSortedDictionary<string, ByteString>.Empty
        : fleet.Nodes.Values.Where(node => IsReader(fleet, node, nowUnixMs))
            .ToImmutableSortedDictionary(node => node.Name, node => node.Profile.SealKey, StringComparer.Ordinal);

    // A voter that is leaving serves users and subscriptions until its removal is due, and needs the secrets for that.
    private static bool IsReader(FleetData fleet, FleetNode node, long nowUnixMs) =>
        !node.Profile.SealKey.IsEmpty
        && (!fleet.Server(node).IsLeaving
            ? fleet.Membership.Votes(node) || node.SummonedUnixMs != 0
            : fleet.Membership.Votes(node) && nowUnixMs < fleet.Server(node).LeavesAt && !SeizedTraffic.IsSeized(fleet, node));

    private static bool HaveKey(FleetSecrets secrets, ImmutableSortedDictionary<string, ByteString> readers) =>
        secrets.KeyNumber > 0 && readers.SequenceEqual(secrets.Boxes.Select(box => KeyValuePair.Create(box.Key, box.Value.SealKey)));

    private async Task ReplaceAsync(FleetSecrets secrets, ImmutableSortedDictionary<string, ByteString> readers, ulong term, CancellationToken lost)
    {
        StateKey? current = store.KeyIn(secrets);
        if (current is null && !secrets.Secrets.IsEmpty)
        {
            if (!_isTold)
            {
                _isTold = true;
                LogNoKey();
            }

            return;
        }

        var next = StateKey.Create(secrets.KeyNumber + 1);
        var replace = new ReplaceStateKey { Replaces = secrets.Version };
        try
        {
            replace.Boxes.AddRange(readers.Select(reader => new KeyBox(reader.Value, store.BoxFor(next, reader.Key, reader.Value)).ToRecord(reader.Key)));
            if (current is not null)
            {
                replace.Secrets.AddRange(store.Reseal(secrets, current, next).Select(secret => new SecretRecord { Name = secret.Name, Sealed = secret.Sealed }));
            }
        }
        catch (CryptographicException error)
        {
            LogUnusable(error.Message);
            return;
        }

        await proposer.ProposeAsync(new Command { ReplaceStateKey = replace }, term, lost).ConfigureAwait(false);
        _isTold = false;
        LogReplaced(next.Number, string.Join(", ", readers.Keys));
    }

    [LoggerMessage(
        LogLevel.Information, "The fleet's secrets are now sealed with state key {Number}. Servers that have the key: {Readers}.")]
    private partial void LogReplaced(ulong number, string readers);

    [LoggerMessage(
        LogLevel.Error,
        "This server is the leader, but can't read the fleet's secrets. "
            + "Stop it briefly, so that another voter becomes leader and sends it the key.")]
    private partial void LogNoKey();

    [LoggerMessage(LogLevel.Error, "Failed to rotate the state key: {Reason}")]
    private partial void LogUnusable(string reason);
}
