using System.Globalization;
using Raft.Core.Groups;
using Raft.Core.Log;
using Raft.Core.Membership;
using Raft.Core.Node.Identity;
using Raft.Core.Node.Recovery;
using Raft.Core.Storage;

namespace Raft.Core.Hosting;

/// <summary>
/// Shows and recovers the storage of a node that does not run, for the settings <c>Inspect</c> and <c>Recover</c> of a host. A recovery is
/// named by the node and its last log entry, as <c>NODE/TERM/INDEX</c>. It appends to the log, so that name never applies again.
/// Not thread-safe.
/// </summary>
/// <param name="node">The node.</param>
/// <param name="storage">Its storage, or that of its catalog: open, and not started.</param>
/// <param name="groups">The storage of its groups, if it has any.</param>
/// <param name="section">The configuration section, which prefixes the keys in the texts.</param>
public sealed class StoppedNode(HostedNode node, IRaftStorage storage, IGroupStorage? groups, string section)
{
    private readonly RecoveredState _found = storage.Recovered;

    private LogId Last => new(_found.TermRuns is [.., var run] ? run.Term : _found.Base.Term, _found.LastIndex);

    /// <summary>Returns a report of what the node holds, and of what a recovery from it would do. Changes no log.</summary>
    /// <exception cref="IOException">A storage cannot be read.</exception>
    public async Task<string> InspectAsync()
    {
        if (Last.Index == 0)
        {
            return $"Node {node.Id} of the cluster {node.ClusterId} has no log, so there is nothing to recover from.";
        }

        ulong commit = Math.Max(_found.HardState.Commit, Math.Max(_found.Base.Index, _found.Snapshot?.Id.Index ?? 0));
        ClusterConfiguration members = new ConfigurationHistory(ClusterConfiguration.Empty, _found, commit).Current;
        IdentityRecord? identity = IdentityRecord.Decode(_found.Identity.Span);
        List<string> lines =
        [
            $"Node {node.Id} of the cluster {node.ClusterId}",
            $"  history:    {identity?.Cluster ?? default}",
            $"  last entry: {Describe(Last)}",
            $"  committed:  at least up to index {commit}",
            $"  snapshot:   {(_found.Snapshot is { } snapshot ? $"{Describe(snapshot.Id)}, {snapshot.Size} bytes" : "none")}",
            $"  version:    {members.StateVersion}",
            $"  members:    {members}",
            .. members
                .Addresses.OrderBy(static pair => pair.Key)
                .Select(static pair => $"  node {pair.Key}:".PadRight(13) + $" {pair.Value}"),
        ];
        if (groups is not null)
        {
            IReadOnlyDictionary<string, LogId> last = await GroupRecovery.InspectAsync(storage, groups).ConfigureAwait(false);
            lines.AddRange(last.Select(static group => $"  group {group.Key}: {Describe(group.Value)}"));
        }

        if (identity?.IsHalted == true)
        {
            lines.Add("It has halted: its history was bootstrapped over lost data, and another node has the older one.");
        }

        if (identity?.IsDiverged == true)
        {
            lines.Add("Its state has diverged from the majority's. Prefer another node for a recovery.");
        }

        return string.Join('\n', [.. lines, DescribeRecovery()]);
    }

    /// <summary>Makes the node the only member of its cluster by <see cref="QuorumRecovery"/>, unless that was done before.</summary>
    /// <param name="name">The recovery, as <see cref="InspectAsync"/> names it.</param>
    /// <returns>A report, or <c>null</c> if the node may start as it is: it has the recovered history, or is another, empty node.</returns>
    /// <exception cref="RecoveryRefusedException">The name does not fit the storage, or the node cannot be recovered.</exception>
    /// <exception cref="IOException">A storage failed. Repeat the call.</exception>
    public async Task<string?> RecoverOnceAsync(string name)
    {
        ArgumentNullException.ThrowIfNull(name);
        (NodeId survivor, LogId last) = Parse(name);
        if (survivor == node.Id && last == Last)
        {
            return await RecoverAsync().ConfigureAwait(false);
        }

        // Only a recovery or a restore raises the term that far.
        ulong term = _found.HardState.Term;
        if ((term >= QuorumRecovery.TermGap && term - QuorumRecovery.TermGap >= last.Term) || (survivor != node.Id && Last.Index == 0))
        {
            return null;
        }

        throw new RecoveryRefusedException(
            $"{section}:Recover={name} "
                + (
                    survivor != node.Id
                        ? $"recovers node {survivor}, but this is node {node.Id} with data from before that. Copy and empty its data "
                            + "directory, or remove the key."
                    : Last.Index == 0 ? "needs a log, but this node has none. Use the survivor's data directory, or remove the key."
                    : $"does not name this node's last entry, which is {Describe(Last)}. Stop all nodes, and use the value that "
                        + $"--{section}:Inspect=true prints then."
                )
        );
    }

    private static string Describe(LogId entry) => entry.Index == 0 ? "no data" : $"term {entry.Term}, index {entry.Index}";

    private static ulong? NumberOf(string text) =>
        ulong.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out ulong number) && number > 0 ? number : null;

    private (NodeId Survivor, LogId Last) Parse(string name) =>
        Array.ConvertAll(name.Split('/'), NumberOf) is [{ } survivor, { } term, { } index]
            ? (new NodeId(survivor), new LogId(term, index))
            : throw new RecoveryRefusedException(
                $"{section}:Recover '{name}' is not NODE/TERM/INDEX: use the value that --{section}:Inspect=true prints."
            );

    private QuorumRecoveryPlan Plan()
    {
        ClusterConfiguration before = QuorumRecovery.Plan(storage, node.Id, new ClusterConfiguration([node.Id])).Before;
        var alone = new ClusterConfiguration([node.Id], addresses: before.Addresses.Where(pair => pair.Key == node.Id));
        return QuorumRecovery.Plan(storage, node.Id, alone);
    }

    private string DescribeRecovery()
    {
        try
        {
            return $"""
                A recovery would make this node the only member, and commit its log up to index {Plan().Last.Index}. Commands that only
                other nodes have would be lost.
                If a majority is lost for good, stop all nodes. Of those with the history that you keep, choose the one whose last entry
                has the highest term, and then the highest index. If that is this node, run it once with
                  --{section}:Recover={node.Id}/{Last}
                """;
        }
        catch (RecoveryRefusedException refusal)
        {
            return refusal.Message;
        }
    }

    private async Task<string> RecoverAsync()
    {
        QuorumRecoveryPlan plan = Plan();
        IReadOnlyList<string> emptied = [];
        if (groups is null)
        {
            await QuorumRecovery.RecoverAsync(storage, node.Id, plan.After).ConfigureAwait(false);
        }
        else
        {
            emptied = await GroupRecovery.RecoverAsync(storage, groups, node.Id, plan.After).ConfigureAwait(false);
        }

        string[] lines =
        [
            $"Recovered node {node.Id} of the cluster {node.ClusterId}. It is now the only member, instead of {plan.Before}.",
            $"Its log is committed up to index {plan.Last.Index}. It had known that of the entries up to index {plan.CommitIndex}.",
            .. emptied.Select(static group => $"It had no data of the group {group}, which begins again empty."),
            $"Start it as usual. Copy and empty the data directories of all other nodes, start them with "
                + $"{section}:Join=true, and add them.",
        ];
        return string.Join('\n', lines);
    }
}
