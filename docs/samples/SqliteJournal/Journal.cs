using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using Microsoft.Data.Sqlite;
using Raft.Core.Log;
using Raft.Core.StateMachine;

namespace SqliteJournal;

/// <summary>Numbered lines of text in SQLite. A command is a line to append, so applying one twice would show.</summary>
internal sealed class Journal(Database database) : IDurableStateMachine, IStateChecksum, IDisposable
{
    private const string Insert = "INSERT INTO lines (text) VALUES ($text) RETURNING number";

    private readonly SqliteConnection _writer = database.Open();
    private (long Number, ulong Checksum) _hashed;

    public static long NumberOf(ReadOnlyMemory<byte> reply) => BinaryPrimitives.ReadInt64LittleEndian(reply.Span);

    /// <summary>Reads on a connection of its own, which sees only whole batches.</summary>
    public List<Line> Read(long after, int count)
    {
        using SqliteConnection connection = database.Open();
        using SqliteCommand select = connection.Command(
            "SELECT number, text FROM lines WHERE number > $after ORDER BY number LIMIT $count",
            ("$after", after),
            ("$count", count)
        );
        using SqliteDataReader rows = select.ExecuteReader();
        List<Line> lines = [];
        while (rows.Read())
        {
            lines.Add(new Line(rows.GetInt64(0), rows.GetString(1)));
        }

        return lines;
    }

    public ValueTask<AppliedPosition> OpenAsync(CancellationToken cancellationToken)
    {
        // With these settings a commit is atomic but not synced. The Raft log has every command until FlushAsync.
        _writer.Execute(
            """
            PRAGMA journal_mode = WAL;
            PRAGMA synchronous = NORMAL;
            PRAGMA journal_size_limit = 16777216;
            CREATE TABLE IF NOT EXISTS lines (number INTEGER PRIMARY KEY, text TEXT NOT NULL);
            CREATE TABLE IF NOT EXISTS position (id INTEGER PRIMARY KEY, log_index INTEGER, metadata BLOB, flushes INTEGER);
            INSERT OR IGNORE INTO position VALUES (1, 0, x'', 0);
            """
        );
        using SqliteCommand select = _writer.Command("SELECT log_index, metadata FROM position");
        using SqliteDataReader row = select.ExecuteReader();
        row.Read();
        return ValueTask.FromResult(new AppliedPosition((ulong)row.GetInt64(0), row.GetFieldValue<byte[]>(1)));
    }

    public async ValueTask ApplyAsync(CommandBatch batch, CancellationToken cancellationToken)
    {
        using SqliteTransaction transaction = _writer.BeginTransaction();
        using SqliteCommand insert = _writer.Command(Insert, ("$text", ""));
        byte[] reply = new byte[sizeof(long)];
        foreach (Entry command in batch)
        {
            insert.Parameters[0].Value = Encoding.UTF8.GetString(command.Payload.Span);
            long number = (long)(await insert.ExecuteScalarAsync(cancellationToken))!;
            BinaryPrimitives.WriteInt64LittleEndian(reply, number);
            batch.Reply(reply);
        }

        Store(batch.Position);
        await transaction.CommitAsync(cancellationToken);
    }

    /// <summary>A synced commit also syncs all earlier commits. Unlike a WAL checkpoint, it waits for no reader.</summary>
    public ValueTask FlushAsync(CancellationToken cancellationToken)
    {
        _writer.Execute("PRAGMA synchronous = FULL; UPDATE position SET flushes = flushes + 1; PRAGMA synchronous = NORMAL");
        return ValueTask.CompletedTask;
    }

    public ValueTask<IStateMachineSnapshot> CaptureAsync(CancellationToken cancellationToken) =>
        ValueTask.FromResult<IStateMachineSnapshot>(new JournalSnapshot(database));

    /// <summary>One transaction, so a crash leaves the old lines with the old position.</summary>
    public async ValueTask RestoreAsync(Stream content, AppliedPosition position, CancellationToken cancellationToken)
    {
        using SqliteTransaction transaction = _writer.BeginTransaction();
        _writer.Execute("DELETE FROM lines");
        _hashed = default;
        using SqliteCommand insert = _writer.Command(Insert, ("$text", ""));
        foreach (string text in JournalSnapshot.ReadLines(content))
        {
            insert.Parameters[0].Value = text;
            await insert.ExecuteScalarAsync(cancellationToken);
        }

        Store(position);
        await transaction.CommitAsync(cancellationToken);
    }

    /// <summary>Lines never change, so only the first call after a start or a restore reads all of them.</summary>
    public ValueTask<ulong> ComputeChecksumAsync(CancellationToken cancellationToken)
    {
        while (Read(after: _hashed.Number, count: 100) is { Count: > 0 } lines)
        {
            cancellationToken.ThrowIfCancellationRequested();
            foreach ((long number, string text) in lines)
            {
                byte[] hash = SHA256.HashData(Encoding.UTF8.GetBytes($"{number} {text}"));
                _hashed = (number, _hashed.Checksum ^ BinaryPrimitives.ReadUInt64LittleEndian(hash));
            }
        }

        return ValueTask.FromResult(_hashed.Checksum);
    }

    public void Dispose() => _writer.Dispose();

    private void Store(AppliedPosition position) =>
        _writer.Execute(
            "UPDATE position SET log_index = $index, metadata = $metadata",
            ("$index", (long)position.Index),
            ("$metadata", position.Metadata.ToArray())
        );
}
