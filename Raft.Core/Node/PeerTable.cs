using Raft.Core.Consensus;
using Raft.Core.Membership;
using Raft.Core.Replication;

namespace Raft.Core.Node;

/// <summary>
/// How a leader sees the others, for whoever asks. The node's loop writes it with each tick, so it is kept in place: a status for each tick of each of a thousand idle
/// groups would keep the garbage collector busy.
/// </summary>
internal sealed class PeerTable(TimeProvider time)
{
    private readonly Lock _gate = new();
    private readonly List<Row> _rows = [];

    /// <summary>Takes over what the core knows; nothing where it does not lead.</summary>
    /// <param name="core">The core.</param>
    /// <param name="contacts">When each member was heard of last.</param>
    /// <param name="responses">When each member last responded to this leader.</param>
    public void Update(RaftCore core, Dictionary<NodeId, long> contacts, Dictionary<NodeId, long> responses)
    {
        lock (_gate)
        {
            _rows.Clear();
            core.VisitProgress(
                (_rows, core, contacts, responses),
                static (state, id, match, next, progress)
                    => state._rows.Add(new Row(
                        id,
                        match,
                        next,
                        progress,
                        state.contacts.TryGetValue(id, out long at) ? at : null,
                        state.responses.TryGetValue(id, out long respondedAt) ? respondedAt : null,
                        state.core.AppliedBy(id),
                        state.core.PriorityOf(id))));
        }
    }

    public IReadOnlyList<PeerStatus> Look()
    {
        lock (_gate)
        {
            return [.. _rows.Select(StatusOf)];
        }
    }

    private PeerStatus StatusOf(Row row)
        => new(row.Id, row.Match, row.Next, row.State, row.ContactAt is { } at ? time.GetElapsedTime(at) : null)
        {
            SinceResponse = row.ResponseAt is { } respondedAt ? time.GetElapsedTime(respondedAt) : null,
            Applied = row.Applied,
            Priority = row.Priority,
        };

    private readonly record struct Row(
        NodeId Id, ulong Match, ulong Next, ProgressState State, long? ContactAt, long? ResponseAt, ulong? Applied, int Priority);
}
