using System.Buffers.Binary;
using Microsoft.Extensions.Logging;
using Raft.Core.Storage;
using Raft.Storage.Faster.Disk;

namespace Raft.Storage.Faster.Recovery;

/// <summary>
/// The file with the node's state record: a salted CRC-32C, the length, and the record. It is overwritten in place and synced only when
/// the storage closes, so a power failure may leave an older or a torn one. Older versions ignore it. Thread-safe.
/// </summary>
internal sealed class StateRecordFile(IDisk disk, uint salt) : IDisposable
{
    public const string Name = "state-record";

    private const int HeaderBytes = 2 * sizeof(uint);
    private const int MaxBytes = 16 << 20;

    private readonly Lock _gate = new();
    private byte[] _buffer = [];
    private IDiskFile? _file;
    private bool _isClosed;

    /// <summary>The record; empty if the file is missing or torn.</summary>
    public ReadOnlyMemory<byte> Read(ILogger logger)
    {
        if (!disk.List().Contains(Name))
        {
            return default;
        }

        using IDiskFile file = disk.Open(Name);
        byte[] content = new byte[Math.Clamp(file.Length, HeaderBytes, MaxBytes)];
        file.Read(0, content);
        long end = HeaderBytes + (long)BinaryPrimitives.ReadUInt32LittleEndian(content.AsSpan(sizeof(uint)));
        bool isWhole =
            end <= content.Length
            && BinaryPrimitives.ReadUInt32LittleEndian(content) == Crc32C.Append(salt, content.AsSpan(sizeof(uint)..(int)end));
        if (!isWhole)
        {
            logger.StateRecordTorn(file.Path);
            return default;
        }

        return content.AsMemory(HeaderBytes..(int)end);
    }

    public void Write(ReadOnlySpan<byte> record)
    {
        lock (_gate)
        {
            if (_isClosed)
            {
                return;
            }

            int length = HeaderBytes + record.Length;
            _buffer = _buffer.Length < length ? new byte[2 * length] : _buffer;
            Span<byte> content = _buffer.AsSpan(0, length);
            record.CopyTo(content[HeaderBytes..]);
            BinaryPrimitives.WriteInt32LittleEndian(content[sizeof(uint)..], record.Length);
            BinaryPrimitives.WriteUInt32LittleEndian(content, Crc32C.Append(salt, content[sizeof(uint)..]));
            _file ??= disk.List().Contains(Name) ? disk.Open(Name) : disk.CreateEmpty(Name);
            _file.Write(0, content);
        }
    }

    public void Sync()
    {
        lock (_gate)
        {
            if (_file is not null)
            {
                _file.SyncAll();
                disk.SyncDirectory();
            }
        }
    }

    public void Dispose()
    {
        lock (_gate)
        {
            _isClosed = true;
            _file?.Dispose();
        }
    }
}
