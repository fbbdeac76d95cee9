using Raft.Core.Groups;
using Raft.Core.Membership;

namespace Raft.Jepsen.Simulation.Nodes;

/// <summary>The one sequence of commands that every replica of a group must apply, and what callers were told about it.</summary>
internal sealed class CommandLedger(NodeWorld world, GroupId group)
{
    private const long ClockTolerance = 2 * NodeWorld.Second;

    private readonly List<(ulong Command, long LogTime)> _sequence = [];
    private readonly Dictionary<ulong, int> _positions = [];
    private readonly List<long> _issuedAt = [];
    private readonly HashSet<ulong> _refused = [];
    private readonly HashSet<ulong> _sessions = [];
    private readonly List<(long Time, int Length)> _acknowledged = [(0, 0)];
    private (ulong Term, long Time, DateTimeOffset LogTime) _firstOfTerm;
    private ulong _lastAllowed = ulong.MaxValue;

    // After a restore or a recovery, the commands from this position on may be lost.
    private int _doubtfulFrom = int.MaxValue;

    public GroupId Group => group;

    public int Length => _sequence.Count;

    /// <summary>How many commands a linearizable read that begins now must see.</summary>
    public int Acknowledged => _acknowledged[^1].Length;

    /// <summary>The nodes that have deleted the group's data.</summary>
    public HashSet<NodeId> DeletedBy { get; } = [];

    public int AcknowledgedBy(long time) => _acknowledged.FindLast(known => known.Time <= time).Length;

    public ulong Issue()
    {
        _issuedAt.Add(world.Now);
        return (ulong)_issuedAt.Count;
    }

    /// <summary>The group was removed, so no command that is issued from now on may be applied.</summary>
    public void Close() => _lastAllowed = Math.Min(_lastAllowed, (ulong)_issuedAt.Count);

    /// <summary>A replica has applied a command. The log's time is in milliseconds, and 0 without sessions.</summary>
    public void OnApplied(int position, ulong command, ulong term, long logTime)
    {
        if (position >= _doubtfulFrom)
        {
            Resolve(position, command, logTime);
        }

        if (position < _sequence.Count)
        {
            if (_sequence[position].Command != command)
            {
                world.Violate("N1 one history", $"position {position} has command {_sequence[position].Command} and command {command}");
            }
            else if (_sequence[position].LogTime != logTime)
            {
                world.Violate("N5 log clock", $"replicas saw different times for command {command}");
            }

            return;
        }

        if (position > _sequence.Count)
        {
            world.Violate("N1 one history", $"a replica has {position} commands, but only {_sequence.Count} were applied");
        }

        if (command > _lastAllowed)
        {
            world.Violate("N15 group catalog", $"group {group} applied a command that was sent after its removal");
        }

        _sequence.Add((command, logTime));
        if (!_positions.TryAdd(command, position))
        {
            world.Violate("N2 at most once", $"command {command} was applied twice");
        }

        if (_refused.Contains(command))
        {
            world.Violate("N3 true outcomes", $"command {command} was refused, and applied later");
        }

        if (logTime != 0)
        {
            CheckClock(command, term, DateTimeOffset.FromUnixTimeMilliseconds(logTime));
        }
    }

    /// <summary>A caller got a reply. Returns the command's position.</summary>
    public int OnAcknowledged(ulong command, ReadOnlySpan<byte> reply)
    {
        ReadOnlyMemory<byte> expected = LedgerMachine.ReplyTo(LedgerMachine.Encode(command));
        if (!reply.SequenceEqual(expected.Span) || !_positions.TryGetValue(command, out int position))
        {
            world.Violate("N3 true outcomes", $"command {command} got the reply {Convert.ToHexString(reply)}, or was never applied");
            return 0;
        }

        OnSeen(position + 1);
        return position;
    }

    public void OnSessionOpened(ulong id)
    {
        if (!_sessions.Add(id))
        {
            world.Violate("N3 true outcomes", $"session {id} was opened twice");
        }
    }

    /// <summary>The IDs so far may repeat. Their clients must still get no wrong reply.</summary>
    public void ForgetSessions() => _sessions.Clear();

    public void OnRefused(ulong command)
    {
        _refused.Add(command);
        if (_positions.ContainsKey(command))
        {
            world.Violate("N3 true outcomes", $"command {command} was applied, and refused");
        }
    }

    public void OnRead(int seen, int required)
    {
        if (seen < required)
        {
            world.Violate("N4 linearizable reads", $"a read saw {seen} commands after {required} were acknowledged");
        }

        OnSeen(seen);
    }

    /// <summary>All nodes go on from a backup or from one survivor, with at least this many commands.</summary>
    public void Rewind(int length)
    {
        _doubtfulFrom = Math.Min(_doubtfulFrom, length);
        _acknowledged.RemoveAll(known => known.Length > length);
        _acknowledged.Add((world.Now, length));
        _lastAllowed = ulong.MaxValue;

        // A second restore of one backup repeats the terms of the first.
        _firstOfTerm = default;
    }

    /// <summary>A recovery commits the survivor's whole log, also entries that the cluster had replaced.</summary>
    public void ForgetRefusals() => _refused.Clear();

    /// <summary>The first command that differs shows where the kept history ends.</summary>
    private void Resolve(int position, ulong command, long logTime)
    {
        bool isKept = position < _sequence.Count && _sequence[position] == (command, logTime);
        _doubtfulFrom = isKept ? position + 1 : int.MaxValue;
        while (!isKept && _sequence.Count > position)
        {
            _positions.Remove(_sequence[^1].Command);
            _sequence.RemoveAt(_sequence.Count - 1);
        }
    }

    /// <summary>The log's time is never ahead, and under one leader it keeps moving.</summary>
    private void CheckClock(ulong command, ulong term, DateTimeOffset logTime)
    {
        _firstOfTerm = _firstOfTerm.Term == term ? _firstOfTerm : (term, world.Now, logTime);
        long passed = _issuedAt[(int)command - 1] - _firstOfTerm.Time;
        bool isFrozen = (logTime - _firstOfTerm.LogTime).TotalMicroseconds < (passed / 2) - ClockTolerance;
        if (isFrozen || logTime > NodeWorld.TimeOfDay(world.Now + ClockTolerance))
        {
            world.Violate("N5 log clock", $"command {command} saw {logTime:u} at {NodeWorld.TimeOfDay(world.Now):u}");
        }
    }

    private void OnSeen(int length)
    {
        if (length > Acknowledged)
        {
            _acknowledged.Add((world.Now, length));
        }
    }
}
