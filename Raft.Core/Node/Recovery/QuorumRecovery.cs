using Raft.Core.Log;
using Raft.Core.Membership;
using Raft.Core.Node.Identity;
using Raft.Core.Storage;

namespace Raft.Core.Node.Recovery;

/// <summary>
/// Recovers a cluster that has permanently lost a majority of its voters, from the log of one survivor. Raft cannot do this itself, and its
/// guarantees do not hold across a recovery: an operator's decision, made on stopped nodes, overrides the majority.
/// </summary>
/// <remarks>
/// <para>
/// <b>What may be lost.</b> Commands that the lost nodes acknowledged and the survivor lacks are lost, although their clients were told
/// that they succeeded. Commands at the end of the survivor's log that never reached a majority are now applied, although their clients may
/// have received no response, or may have given up. Everything that the survivor itself acknowledged is kept.
/// </para>
/// <para>
/// <b>Which survivor.</b> Stop all survivors, call <see cref="Plan"/> on each, and compare <see cref="QuorumRecoveryPlan.Last"/> as in an
/// election: the higher term wins, then the higher index (Raft paper, section 5.4.1). Recover only that node: two recovered nodes are two
/// clusters. Commit indexes are irrelevant to the choice.
/// </para>
/// <para>
/// <b>The other nodes</b>, including lost ones that reappear, must never start with their old data: a majority of them would form a second
/// cluster, and one of them may have committed entries that the survivor never received. Add them again through a membership change, with
/// empty disks and new IDs: an empty disk has lost the node's votes, and a new ID keeps the old node's messages apart from the new one's.
/// </para>
/// </remarks>
public static class QuorumRecovery
{
    /// <summary>
    /// The amount by which the new term exceeds the survivor's. The lost nodes may have reached later terms, and two leaders in one term
    /// would create different entries with the same term and index. At one election per second, this gap lasts eleven days.
    /// </summary>
    public const ulong TermGap = 1_000_000;

    /// <summary>Ends every message that advises a recovery.</summary>
    internal const string HowTo =
        "To recover a node, stop all nodes and start it with Raft:Inspect=true, which prints the command. In code, run QuorumRecovery.";

    /// <summary>Returns what <see cref="RecoverAsync"/> would do. Changes nothing, and does not start the storage.</summary>
    /// <inheritdoc cref="RecoverAsync"/>
    public static QuorumRecoveryPlan Plan(IRaftStorage storage, NodeId survivor, ClusterConfiguration configuration, bool allowOthers = false)
    {
        ArgumentNullException.ThrowIfNull(storage);
        ArgumentNullException.ThrowIfNull(configuration);
        RecoveredState found = storage.Recovered;
        LogId last = LastIdOf(found);
        if (last.Index == 0)
        {
            throw new RecoveryRefusedException("The storage has no log: there is nothing to recover from. A node without a log joins a cluster instead.");
        }

        ulong commit = Math.Max(found.HardState.Commit, Math.Max(found.Base.Index, found.Snapshot?.Id.Index ?? 0));
        var history = new ConfigurationHistory(ClusterConfiguration.Empty, found, commit);
        ClusterConfiguration before = history.NewestWith(survivor);
        RequireStored(before, survivor);
        RequireDecidable(configuration, survivor, allowOthers);

        // The node may have heard of an earlier recovery without entering its term.
        ulong term = Math.Max(Math.Max(found.HardState.Term, last.Term), IdentityRecord.Decode(found.Identity.Span)?.RecoveryTerm ?? 0);
        return new QuorumRecoveryPlan
        {
            Survivor = survivor,
            Last = last,
            CommitIndex = commit,
            Before = before,
            After = configuration.WithStateVersion(history.Current.StateVersion),
            Appended = new LogId(checked(term + TermGap), last.Index + 1),
        };
    }

    /// <summary>
    /// Appends the configuration to the survivor's log in a new term, and commits it and all earlier entries, in one durable write.
    /// Afterwards, dispose the storage and start the node as usual. It uses the configuration in its log, not the initial members in its
    /// options.
    /// </summary>
    /// <param name="storage">The survivor's storage: open, not started, and not used by a node.</param>
    /// <param name="survivor">The node that owns the storage. It must have been a member that stores commands.</param>
    /// <param name="configuration">
    /// The members after the recovery. If the survivor is the only member, it resumes at once, and others can join later.
    /// </param>
    /// <param name="allowOthers">
    /// Allows <paramref name="configuration"/> to have members other than the survivor. If they are voters, nothing is committed until a
    /// majority of all voters runs. A member that starts with its old data stops permanently if it has committed entries that the survivor
    /// lacks. Stop the other members before the recovery, and delete the data of those that were rejoining.
    /// </param>
    /// <returns>The plan that was executed.</returns>
    /// <exception cref="RecoveryRefusedException">
    /// The storage has no log; the survivor was not a member, or was a witness; or the configuration is joint, lacks the survivor as a full
    /// voter, or has other members although <paramref name="allowOthers"/> is false.
    /// </exception>
    /// <exception cref="StorageCorruptedException">A stored configuration can't be read.</exception>
    /// <exception cref="IOException">The write failed. Open the storage again to see whether it took effect.</exception>
    public static async Task<QuorumRecoveryPlan> RecoverAsync(
        IRaftStorage storage, NodeId survivor, ClusterConfiguration configuration, bool allowOthers = false)
        => await CarryOutAsync(Plan(storage, survivor, configuration, allowOthers), storage, commands: []).ConfigureAwait(false);

    /// <summary>The commands are committed in the same write, before the configuration.</summary>
    internal static async Task<QuorumRecoveryPlan> CarryOutAsync(QuorumRecoveryPlan plan, IRaftStorage storage, byte[][] commands)
    {
        plan = plan with { Appended = new LogId(plan.Appended.Term, plan.Appended.Index + (ulong)commands.Length) };
        var listener = new FirstWrite();
        storage.Start(listener);
        storage.Enqueue(
            plan.ToWrite(sequence: 1, commands) with { Identity = storage.StorageId == 0 ? default : IdentityAfter(plan, storage) });
        await listener.Done.ConfigureAwait(false);
        return plan;
    }

    /// <summary>
    /// A survivor alone begins a new history, and so does one that has halted. Otherwise it keeps the cluster ID, since the others may
    /// start on their old data.
    /// </summary>
    private static byte[] IdentityAfter(QuorumRecoveryPlan plan, IRaftStorage storage)
    {
        IdentityRecord? stored = IdentityRecord.Decode(storage.Recovered.Identity.Span);
        ClusterIdentity cluster = plan.After.Members.Count == 1 || stored?.IsHalted == true
            ? ClusterIdentity.Derive(plan.Appended, plan.After, storage.StorageId)
            : stored?.Cluster ?? default;
        ulong generation = Admission.GenerationAt(plan.Appended.Term, plan.Appended.Index);
        var roster = new StorageRoster([new Admission(plan.Survivor, generation, storage.StorageId)]);
        return new IdentityRecord(cluster, storage.StorageId, roster) { RecoveryTerm = plan.Appended.Term }.Encode();
    }

    private static LogId LastIdOf(RecoveredState found)
        => new(found.TermRuns.Count > 0 ? found.TermRuns[^1].Term : found.Base.Term, found.LastIndex);

    private static void RequireStored(ClusterConfiguration before, NodeId survivor)
    {
        if (!before.Contains(survivor))
        {
            throw new RecoveryRefusedException(
                $"Node {survivor} is not among the members {before} that its log names: it was removed, or the storage is another node's.");
        }

        if (before.IsWitness(survivor))
        {
            throw new RecoveryRefusedException($"Node {survivor} is a witness and stores no commands: there is nothing to recover from.");
        }
    }

    private static void RequireDecidable(ClusterConfiguration configuration, NodeId survivor, bool allowOthers)
    {
        if (configuration.IsJoint || !configuration.IsFullVoter(survivor))
        {
            throw new RecoveryRefusedException(
                $"The configuration {configuration} must not be joint, and must have node {survivor} as a voter that stores commands."
                    + (configuration.IsJoint ? $" Use {nameof(QuorumRecoveryPlan.NonJoint)} of the plan instead." : ""));
        }

        if (configuration.Members.Count > 1 && !allowOthers)
        {
            throw new RecoveryRefusedException(
                $"The configuration {configuration} has members besides node {survivor}. Recover it alone, and add the others with empty "
                    + "disks and new ids.");
        }
    }
}
