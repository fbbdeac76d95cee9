using System.Text.Json;
using Raft.Core.Node.Checksums;
using Raft.Core.StateMachine.Members;
using static Raft.Core.Consensus.ElectionTimer;

namespace Raft.Core.Node.Restarts;

/// <summary>
/// Sums up the application's replies. It ignores the order within a reply, which may list a hash table. The algorithm is part of the
/// disk format.
/// </summary>
internal sealed class ReplyHasher(StateProbe probe)
{
    private static readonly ulong[] ByteHashes = [.. Enumerable.Range(1, 256).Select(static value => Mix((ulong)value))];

    private readonly MemberHasher? _members = probe.Typed is { } typed ? new(typed.ReplyLayout) : null;
    private ulong _sum;

    /// <summary>Its members change with later replies.</summary>
    public StateChecksum Checksum => new(probe.Format, _sum, _members?.Root) { Program = probe.ConfiguredProgram };

    public void Add(ulong index, ReadOnlySpan<byte> reply)
    {
        ulong hash = index;
        if (_members is null)
        {
            foreach (byte next in reply)
            {
                hash += ByteHashes[next];
            }
        }
        else if (TryAddJson(_members, index, reply))
        {
            return;
        }

        _sum += Mix(hash);
    }

    /// <summary>Whether other commands of a typed state machine have failed.</summary>
    public bool HasOtherFailures(StateChecksum expected) => _members is not null && expected.Members is not null && _sum != expected.Value;

    /// <summary>Names what differs. The replies of a typed state machine cannot be compared with those of a hand-written one.</summary>
    public IEnumerable<string> FindDifferences(StateChecksum expected) =>
        (_members is null) != (expected.Members is null) ? []
        : _sum != expected.Value ? ["Reply"]
        : _members?.Root.FindOtherReplies(expected.Members!) ?? [];

    /// <summary>Of a failed command, only the failure counts, because its message may change with the runtime.</summary>
    private static bool TryAddJson(MemberHasher members, ulong index, ReadOnlySpan<byte> reply)
    {
        if (reply is [] or [0, ..])
        {
            return false;
        }

        try
        {
            members.AddDocument(reply, index);
            return true;
        }
        catch (JsonException)
        {
            // A subclass encodes its own replies.
            return false;
        }
    }
}
