using System.Buffers.Binary;
using Raft.Core.Storage;
using Raft.Storage.Faster.Disk;

namespace Raft.Storage.Faster.Recovery;

/// <summary>
/// The file with the node's identity record: a little-endian CRC-32C, then the record. It stands beside the log, so that a version that
/// knows no such file opens the directory as before.
/// </summary>
internal static class IdentityFile
{
    public const string Name = "identity";

    private const int MaxBytes = 16 << 20;

    /// <summary>The record; empty when there is no such file.</summary>
    /// <exception cref="StorageCorruptedException">The file is not what had been written.</exception>
    public static ReadOnlyMemory<byte> Read(IDisk disk)
    {
        if (!disk.List().Contains(Name))
        {
            return default;
        }

        using IDiskFile file = disk.Open(Name);
        byte[] content = new byte[Math.Min(file.Length, MaxBytes)];
        file.Read(0, content);
        return content.Length > sizeof(uint)
            && BinaryPrimitives.ReadUInt32LittleEndian(content) == Crc32C.Append(0, content.AsSpan(sizeof(uint)))
            ? content.AsMemory(sizeof(uint))
            : throw new StorageCorruptedException(
                $"{file.Path} is damaged. Empty the data directory and start the node with Raft:Join; it then rejoins. "
                    + "Keep a copy of the directory first: it may hold commands that no other node has.");
    }

    /// <summary>Replaces the record, durably and all at once.</summary>
    public static void Write(IDisk disk, ReadOnlySpan<byte> record)
    {
        byte[] content = new byte[sizeof(uint) + record.Length];
        BinaryPrimitives.WriteUInt32LittleEndian(content, Crc32C.Append(0, record));
        record.CopyTo(content.AsSpan(sizeof(uint)));
        disk.Publish(Name, content);
    }
}
