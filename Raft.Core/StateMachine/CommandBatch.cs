using Raft.Core.Log;
using Raft.Core.Sessions;

namespace Raft.Core.StateMachine;

/// <summary>
/// Committed commands for one call of <see cref="IAsyncStateMachine.ApplyAsync"/>. Read them with <c>foreach</c> and reply to each before
/// reading the next, or use <see cref="ReadAll"/> and reply by position. Not thread-safe; awaiting between commands is allowed.
/// </summary>
/// <remarks>
/// Each <c>foreach</c> or <see cref="ReadAll"/> begins a new attempt, as after a rolled-back transaction: it starts at the first command,
/// shows the same <see cref="LogClock"/> times, and discards all earlier replies. Only the last attempt counts.
/// </remarks>
public sealed class CommandBatch
{
    private const int NoCommand = -1;

    private readonly Entry[] _entries;
    private readonly byte[]?[] _replies;
    private readonly ulong _storageId;
    private SessionGate? _sessions;
    private CommandList? _list;
    private AppliedPosition _position;
    private bool _attemptHasPosition;
    private int _current = NoCommand;

    // The entries of the current call. With sessions, ReadAll may leave some for a further call.
    private int _start;
    private int _end;

    /// <summary>Creates a batch, to test a state machine without a node.</summary>
    /// <param name="entries">Entries in log order. Those that are not commands only advance <see cref="Position"/>.</param>
    /// <exception cref="ArgumentException">There is no entry.</exception>
    public CommandBatch(params ReadOnlySpan<Entry> entries)
        : this(entries, storageId: 0) { }

    internal CommandBatch(ReadOnlySpan<Entry> entries, ulong storageId)
    {
        if (entries.IsEmpty)
        {
            throw new ArgumentException("A batch needs at least one entry.", nameof(entries));
        }

        _entries = entries.ToArray();
        _replies = new byte[]?[entries.Length];
        _storageId = storageId;
        _end = entries.Length;
    }

    /// <summary>
    /// The position after this batch. An <see cref="IDurableStateMachine"/> stores it atomically with the changes. With sessions it
    /// includes the replies, so read it after the last reply of each attempt.
    /// </summary>
    /// <exception cref="InvalidOperationException">
    /// The loop over the commands has not ended, or the replies are larger than <see cref="ReadAll"/> allowed for.
    /// </exception>
    public AppliedPosition Position
    {
        get
        {
            if (!IsRead)
            {
                throw new InvalidOperationException("The position is known only after the loop over all commands of the batch has ended.");
            }

            if (!_attemptHasPosition)
            {
                KeepLateReplies();
                _position = PositionCodec.Encode(_entries[_end - 1].Id, _storageId, _sessions);
                _attemptHasPosition = true;
            }

            return _position;
        }
    }

    internal ReadOnlySpan<Entry> Entries => _entries;

    /// <summary>How often the current call has begun to read the commands.</summary>
    internal int Attempts { get; private set; }

    /// <summary>Whether the current call has been given a command.</summary>
    internal bool HasCommands { get; private set; }

    private bool IsRead { get; set; }

    /// <summary>Whether all entries are applied, and their replies are final.</summary>
    internal bool IsComplete { get; private set; }

    /// <summary>Begins an attempt, and reads the commands from the first one.</summary>
    /// <exception cref="InvalidOperationException">The batch is already applied, or another attempt began during the loop.</exception>
    public IEnumerator<Entry> GetEnumerator()
    {
        int attempt = BeginAttempt();
        for (int offset = _start; offset < _end; offset++)
        {
            if (TryAdmit(offset, out Entry command))
            {
                _current = offset;
                _sessions?.ShowTime();
                yield return command;
                EndCommand(attempt);
            }
        }

        IsRead = true;
    }

    /// <summary>
    /// Begins an attempt, and returns all its commands, so that they can be executed together. Reading an item of the list sets the
    /// <see cref="LogClock"/> to the time of that command.
    /// </summary>
    /// <param name="maxReplyBytes">
    /// Matters only with sessions, where a reply can evict the session of a later command. The batch ends early when
    /// <see cref="SessionLimits.MaxReplyBytes"/> has no room for replies of this size, and the rest comes in the next call. If larger
    /// replies evict the session of a listed command, the node stops.
    /// </param>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="maxReplyBytes"/> is negative.</exception>
    /// <exception cref="InvalidOperationException">The batch is already applied.</exception>
    public IReadOnlyList<Entry> ReadAll(int maxReplyBytes = 32 * 1024)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(maxReplyBytes);
        BeginAttempt();
        _list = new CommandList(_sessions, _end - _start);
        for (int offset = _start; offset < _end; offset++)
        {
            if (TryAdmit(offset, out Entry command))
            {
                _list.Add(command, offset);
                _sessions?.Keep(reply: null);
            }

            if (_sessions?.Table.FreeReplyBytes < (long)_list.Count * maxReplyBytes)
            {
                _end = offset + 1;
            }
        }

        IsRead = true;
        return _list;
    }

    /// <summary>Sets the reply to the current command, and copies it. Without a call, the reply is empty.</summary>
    /// <exception cref="InvalidOperationException">The call is outside a <c>foreach</c> over the batch.</exception>
    public void Reply(ReadOnlySpan<byte> reply)
    {
        if (_current == NoCommand)
        {
            throw new InvalidOperationException(
                "There is no current command. Call Reply inside the loop over the batch, or pass the command's position after ReadAll."
            );
        }

        SetReply(_current, reply);
    }

    /// <summary>Sets the reply to a command of <see cref="ReadAll"/>, and copies it. Without a call, the reply is empty.</summary>
    /// <param name="position">The position of the command in the list, from 0. Replies may be set in any order.</param>
    /// <param name="reply">The reply.</param>
    /// <exception cref="ArgumentOutOfRangeException">The list has no such position.</exception>
    /// <exception cref="InvalidOperationException">
    /// The attempt did not begin with <see cref="ReadAll"/>, or it uses sessions and has already read <see cref="Position"/>.
    /// </exception>
    public void Reply(int position, ReadOnlySpan<byte> reply)
    {
        if (_list is null)
        {
            throw new InvalidOperationException("To reply by position, read the commands with ReadAll instead of foreach.");
        }

        if (_attemptHasPosition && _sessions is not null)
        {
            throw new InvalidOperationException("With client sessions, Position includes the replies. Set all replies before you read it.");
        }

        SetReply(_list.OffsetOf(position), reply);
    }

    /// <summary>The reply to an entry, once the batch is applied.</summary>
    /// <param name="offset">The offset of the entry among those that the batch was created with, from 0.</param>
    public ReadOnlyMemory<byte> GetReply(int offset) => _replies[offset];

    /// <summary>Prepares a call for the remaining entries. The gate answers those that the state machine must not see.</summary>
    internal void BeginCall(SessionGate sessions)
    {
        RequireIncomplete();
        (_sessions, _end, _position) = (sessions, _entries.Length, default);
        (Attempts, HasCommands, IsRead) = (0, false, false);
    }

    /// <summary>Makes the last attempt final, after the state machine's call has returned.</summary>
    /// <exception cref="InvalidOperationException">The state machine has misused the batch.</exception>
    internal void Complete()
    {
        if (IsComplete)
        {
            return;
        }

        if (!IsRead)
        {
            throw new InvalidOperationException("ApplyAsync returned before its loop over the commands of the batch had ended.");
        }

        ReadOnlyMemory<byte> stored = _position.Metadata;
        if (stored.IsEmpty)
        {
            KeepLateReplies();
        }
        else if (!_attemptHasPosition && !stored.Span.SequenceEqual(Position.Metadata.Span))
        {
            throw new InvalidOperationException(
                "ApplyAsync took the position from one loop over the batch, and the replies from a later one. "
                    + "Each loop discards the earlier replies, so the last one must set them and store the position."
            );
        }

        DropList();
        _sessions?.Commit();
        (_start, IsComplete) = (_end, _end == _entries.Length);
    }

    private int BeginAttempt()
    {
        RequireIncomplete();
        DropList();
        _sessions?.Table.BeginAttempt();
        _sessions?.ShowTime();
        _replies.AsSpan(_start.._end).Clear();
        (_current, _attemptHasPosition, IsRead) = (NoCommand, false, false);
        return ++Attempts;
    }

    private bool TryAdmit(int offset, out Entry command)
    {
        command = _entries[offset];
        if (command.Type != EntryType.Command)
        {
            return false;
        }

        if (_sessions is not null)
        {
            _replies[offset] = _sessions.Answer(command, out ReadOnlyMemory<byte> payload);
            command = command with { Payload = payload };
        }

        bool isAdmitted = _replies[offset] is null;
        HasCommands |= isAdmitted;
        return isAdmitted;
    }

    private void SetReply(int offset, ReadOnlySpan<byte> reply) =>
        _replies[offset] = _sessions is null ? reply.ToArray() : SessionCodec.EncodeApplied(reply);

    private void EndCommand(int attempt)
    {
        if (attempt != Attempts || _current == NoCommand)
        {
            throw new InvalidOperationException("The batch was read again during a loop over it. Use ReadAll for nested loops.");
        }

        if (_sessions is not null)
        {
            _replies[_current] = _sessions.Keep(_replies[_current]);
        }

        _current = NoCommand;
    }

    /// <summary><see cref="ReadAll"/> took the entries through the sessions with empty replies. Repeats that with the real ones.</summary>
    private void KeepLateReplies()
    {
        if (_list is null || _sessions is null)
        {
            return;
        }

        _sessions.Table.BeginAttempt();
        for (int offset = _start, position = 0; offset < _end; offset++)
        {
            byte[]? reply = _replies[offset];
            bool isListed = position < _list.Count && _list.OffsetOf(position) == offset;
            if (TryAdmit(offset, out Entry command) != isListed)
            {
                throw new InvalidOperationException(
                    $"The replies of this batch exceed SessionLimits.MaxReplyBytes, which changes the outcome of log index "
                        + $"{command.Index}. Pass the size of the largest reply to ReadAll."
                );
            }

            if (isListed)
            {
                _replies[offset] = _sessions.Keep(reply);
                position++;
            }
        }
    }

    private void DropList()
    {
        _list?.ReleaseClock();
        _list = null;
    }

    private void RequireIncomplete()
    {
        if (IsComplete)
        {
            throw new InvalidOperationException("The batch is already applied. It is valid only until ApplyAsync has completed.");
        }
    }
}
