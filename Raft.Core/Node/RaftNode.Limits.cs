using System.ComponentModel.DataAnnotations;
using Microsoft.Extensions.Logging;
using Raft.Core.Consensus;
using Raft.Core.Groups;
using Raft.Core.Log;
using Raft.Core.Membership;

namespace Raft.Core.Node;

// What storage and transport carry bounds what the node takes.
public sealed partial class RaftNode
{
    /// <summary>
    /// The maximum size of a configuration in bytes. Nodes reject a larger one in a snapshot, because it takes many times more memory when
    /// decoded.
    /// </summary>
    internal const int MaxConfigurationBytes = 256 << 10;

    /// <summary>The largest payload that this node can both store and send.</summary>
    private int MaxPayloadBytes => (int)Math.Min(_storage.MaxPayloadBytes, _transport.MaxEntriesBytes - Entry.Overhead);

    private int MaxCommandBytes => Math.Min(_options.Raft.MaxEntryBytes, MaxPayloadBytes);

    /// <summary>Creates a mailbox that rejects entries too large for the storage or the transport.</summary>
    /// <exception cref="ValidationException">The initial configuration is too large.</exception>
    private Mailbox CreateMailbox()
    {
        // Managed groups have small pages on purpose.
        if (MaxPayloadBytes < _options.Raft.MaxEntryBytes && _options.GroupMetrics is null)
        {
            LogSmallerParts(_options.Raft.MaxEntryBytes, _storage.MaxPayloadBytes, _transport.MaxEntriesBytes, MaxPayloadBytes);
        }

        if (_storage.Recovered.IsEmpty && ProblemOf(_options.Configuration) is string problem)
        {
            throw new ValidationException(problem);
        }

        int kept = _storage.MaxPayloadBytes;
        var limit = new EntryLimit(MaxCommandBytes, kept, (from, entry) => LogUnstorable(from, entry.Id, entry.Payload.Length, kept));
        return new Mailbox(_options.MailboxCapacity, _options.MailboxBytes, limit, Scheduler);
    }

    /// <summary>The core's options, capped at the limits of the storage and the transport.</summary>
    private RaftOptions CreateCoreOptions()
    {
        RaftOptions asked = _options.Raft;
        long carried = _transport.MaxEntriesBytes;
        long perTurn = (_transport as IGroupTransport)?.MaxAppendBytes ?? long.MaxValue;
        return asked with
        {
            TickMicroseconds = (long)_tick.TotalMicroseconds,
            MaxEntryBytes = MaxCommandBytes,
            ElectionRotation = _transport is IGroupTransport { Group: var group } ? ElectionTimer.Mix(group.Value) : 0,
            MaxAppendBytes = (int)Math.Min(Math.Min(asked.MaxAppendBytes, carried), perTurn),

            // A piece of a snapshot travels with the configuration.
            SnapshotChunkBytes = (int)Math.Min(asked.SnapshotChunkBytes, Math.Max(carried - MaxConfigurationBytes, carried / 2)),
        };
    }

    /// <summary>Fails a call that would make the configuration too large for an entry.</summary>
    /// <returns>Whether the call was failed.</returns>
    private bool RefuseTooLarge(MembershipCall call)
    {
        ConfigurationChanger.Apply(_core.Configuration, call.Change, out ClusterConfiguration next);
        string? problem = ProblemOf(next);
        if (problem is not null)
        {
            call.Fail(new MembershipChangeException(ConfigurationStatus.Refused, problem));
        }

        return problem is not null;
    }

    private string? ProblemOf(ClusterConfiguration configuration)
    {
        int most = Math.Min(MaxConfigurationBytes, MaxPayloadBytes);
        int bytes = ConfigurationCodec.Encode(configuration).Length;
        return bytes <= most ? null
            : $"The configuration is too large: its {configuration.Members.Count} members and their addresses take {bytes} bytes, and at most {most} can be "
                + "stored and sent. Use shorter addresses or fewer members, or a storage with larger pages.";
    }

    private ProposalDroppedException TooLarge(ReadOnlyMemory<byte> command) => new(
        ProposalStatus.TooLarge,
        $"The command is too large: it has {command.Length} bytes, and this node accepts at most {MaxCommandBytes}, limited by "
        + (MaxCommandBytes == _options.Raft.MaxEntryBytes ? "RaftOptions.MaxEntryBytes."
            : _storage.MaxPayloadBytes == MaxCommandBytes ? "its storage (FasterStorageOptions.PageBytes when the directory was created)."
            : "its transport (GrpcTransportOptions.MaxFrameBytes)."));

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "RaftOptions.MaxEntryBytes is {Asked}, but the storage accepts payloads of at most {Storage} bytes and the transport "
            + "sends at most {Transport} bytes of entries per message: commands of more than {Most} bytes are refused. "
            + "Lower MaxEntryBytes to that on all nodes, or raise FasterStorageOptions.PageBytes (new directories only) "
            + "and GrpcTransportOptions.MaxFrameBytes")]
    private partial void LogSmallerParts(int asked, int storage, long transport, int most);

    [LoggerMessage(
        Level = LogLevel.Error,
        Message = "Node {From} sent entry {Entry} with {Bytes} bytes, but this node's storage accepts at most {Most}. Replication to "
            + "this node is blocked until a snapshot covers the entry. Lower RaftOptions.MaxEntryBytes on all nodes to the smallest "
            + "storage's limit, or replace this node with one that has larger pages (FasterStorageOptions.PageBytes)")]
    private partial void LogUnstorable(NodeId from, LogId entry, int bytes, int most);
}
