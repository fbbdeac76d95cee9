using System.Buffers.Binary;
using Raft.Core.Node.Recovery;
using Raft.Core.Storage;

namespace Raft.Core.Groups.Backup;

/// <summary>The format of a backup with groups: one section per group, and the catalog last, which marks the file as complete.</summary>
/// <remarks>
/// A section is <c>RAFTGRP1</c>; the group's ID, the length of the rest, and the CRC-32C of all that, as little-endian numbers of 8, 8 and
/// 4 bytes; and the group's <see cref="ClusterBackup"/>.
/// </remarks>
internal static class GroupBackupFile
{
    private const int ChecksumOffset = 24;
    private const int HeaderBytes = ChecksumOffset + sizeof(uint);

    private static ReadOnlySpan<byte> Magic => "RAFTGRP1"u8;

    public static async Task WriteSectionAsync(
        Stream file,
        GroupId group,
        SnapshotMetadata snapshot,
        ulong term,
        Stream content,
        CancellationToken cancellationToken
    )
    {
        byte[] header = new byte[HeaderBytes];
        Magic.CopyTo(header);
        BinaryPrimitives.WriteUInt64LittleEndian(header.AsSpan(8), group.Value);
        BinaryPrimitives.WriteInt64LittleEndian(header.AsSpan(16), ClusterBackup.HeaderBytes + snapshot.Size);
        BinaryPrimitives.WriteUInt32LittleEndian(header.AsSpan(ChecksumOffset), ChecksumOf(header));
        await file.WriteAsync(header, cancellationToken).ConfigureAwait(false);
        await ClusterBackup.WriteAsync(snapshot, term, content, file, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Opens the next section. Read it to its end before the next call.</summary>
    /// <exception cref="InvalidDataException">No section follows.</exception>
    public static async Task<(GroupId Group, Stream Backup)> ReadSectionAsync(Stream file, bool isFirst)
    {
        byte[] header = new byte[HeaderBytes];
        int read = await file.ReadAtLeastAsync(header, HeaderBytes, throwOnEndOfStream: false).ConfigureAwait(false);
        if (isFirst && !header.AsSpan().StartsWith(Magic))
        {
            throw new InvalidDataException("The file is not a backup of groups. Use a file that RaftGroups.BackupAsync wrote.");
        }

        if (read < HeaderBytes)
        {
            throw new InvalidDataException("The backup is cut off: it ends before the catalog.");
        }

        if (ChecksumOf(header) != BinaryPrimitives.ReadUInt32LittleEndian(header.AsSpan(ChecksumOffset)))
        {
            throw new InvalidDataException("The backup is damaged in the header of a group.");
        }

        var group = new GroupId(BinaryPrimitives.ReadUInt64LittleEndian(header.AsSpan(8)));
        return (group, new SectionStream(file, BinaryPrimitives.ReadInt64LittleEndian(header.AsSpan(16))));
    }

    private static uint ChecksumOf(byte[] header) => Crc32C.Append(0, header.AsSpan(0, ChecksumOffset));
}
