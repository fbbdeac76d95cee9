using System.Buffers.Binary;
using Raft.Core.Log;
using Raft.Core.Membership;
using Raft.Core.Storage;

namespace Raft.Core.Node.Recovery;

/// <summary>
/// Restores a backup file from <see cref="RaftNode.BackupAsync"/> as a new cluster with any members. The restored cluster has its own ID,
/// and rejects nodes of the old one.
/// </summary>
/// <remarks>
/// The file format: <c>RAFTBAK1</c>; the term of the node that wrote it, the snapshot's index, the length and CRC-32C of the content, and
/// the CRC-32C of the header so far, as little-endian numbers of 8, 8, 8, 4 and 4 bytes; then the snapshot's content. With a state machine
/// version above 1, the first eight bytes are <c>RAFTB2</c> and that version in two bytes.
/// </remarks>
public static class ClusterBackup
{
    internal const int HeaderBytes = 40;

    /// <summary>Session IDs are log indexes, so a restore skips more indexes than the old cluster can have used since the backup.</summary>
    internal const ulong IndexGap = 1UL << 40;

    private static ReadOnlySpan<byte> Magic => "RAFTBAK1"u8;

    private static ReadOnlySpan<byte> VersionedMagic => "RAFTB2"u8;

    /// <summary>
    /// Restores a backup into an empty storage. Call it on every member with the same file and members, dispose the storages, and start the
    /// nodes as usual; they use the stored configuration. Alternatively, restore one node as the only member, and let the others join.
    /// </summary>
    /// <param name="backup">The file, from its beginning.</param>
    /// <param name="storage">An empty storage that is open but not started, and that no node uses.</param>
    /// <param name="members">The members of the restored cluster.</param>
    /// <exception cref="InvalidDataException">The file is not a backup, or is corrupt or truncated. The storage stays empty.</exception>
    /// <exception cref="RecoveryRefusedException">The storage is not empty, or the configuration is empty or joint.</exception>
    /// <exception cref="IOException">The file can't be read, or the storage can't be written.</exception>
    public static async Task RestoreAsync(Stream backup, IRaftStorage storage, ClusterConfiguration members)
    {
        ArgumentNullException.ThrowIfNull(backup);
        ArgumentNullException.ThrowIfNull(members);
        byte[] header = new byte[HeaderBytes];
        int read = await backup.ReadAtLeastAsync(header, HeaderBytes, throwOnEndOfStream: false).ConfigureAwait(false);
        int version = header.AsSpan().StartsWith(Magic) ? 1
            : header.AsSpan().StartsWith(VersionedMagic) ? BinaryPrimitives.ReadUInt16LittleEndian(header.AsSpan(VersionedMagic.Length))
            : 0;
        if (read < HeaderBytes || version == 0)
        {
            throw new InvalidDataException("The file is not a backup of a Raft cluster: its header is not recognized.");
        }

        if (Crc32C.Append(0, header.AsSpan(0, HeaderBytes - sizeof(uint))) != BinaryPrimitives.ReadUInt32LittleEndian(header.AsSpan(HeaderBytes - sizeof(uint))))
        {
            throw new InvalidDataException("The backup is damaged: its header has a wrong checksum.");
        }

        ulong term = BinaryPrimitives.ReadUInt64LittleEndian(header.AsSpan(8));
        ulong index = BinaryPrimitives.ReadUInt64LittleEndian(header.AsSpan(16));
        long size = BinaryPrimitives.ReadInt64LittleEndian(header.AsSpan(24));
        uint checksum = BinaryPrimitives.ReadUInt32LittleEndian(header.AsSpan(32));

        // Elections of nodes that were lost don't reach that far, should one turn up again.
        var last = new LogId(checked(term + QuorumRecovery.TermGap), checked(index + IndexGap));
        await StateSeed.PlantAsync(storage, last, members.WithStateVersion(version), checksum, backup.CopyTo, (written, actual) =>
        {
            if (written != size || actual != checksum)
            {
                throw new InvalidDataException(
                    written < size
                        ? $"The backup is cut off: it has only {written} of the {size} bytes of its state."
                        : "The backup is damaged: its state is not what was written.");
            }
        }).ConfigureAwait(false);
    }

    /// <summary>Writes the file.</summary>
    internal static async Task WriteAsync(SnapshotMetadata snapshot, ulong term, Stream content, Stream destination, CancellationToken cancellationToken)
    {
        byte[] header = new byte[HeaderBytes];
        Magic.CopyTo(header);
        if (snapshot.Configuration.StateVersion is > 1 and int version)
        {
            VersionedMagic.CopyTo(header);
            BinaryPrimitives.WriteUInt16LittleEndian(header.AsSpan(VersionedMagic.Length), (ushort)version);
        }

        BinaryPrimitives.WriteUInt64LittleEndian(header.AsSpan(8), term);
        BinaryPrimitives.WriteUInt64LittleEndian(header.AsSpan(16), snapshot.Id.Index);
        BinaryPrimitives.WriteInt64LittleEndian(header.AsSpan(24), snapshot.Size);
        BinaryPrimitives.WriteUInt32LittleEndian(header.AsSpan(32), snapshot.Checksum);
        BinaryPrimitives.WriteUInt32LittleEndian(header.AsSpan(36), Crc32C.Append(0, header.AsSpan(0, HeaderBytes - sizeof(uint))));
        await destination.WriteAsync(header, cancellationToken).ConfigureAwait(false);
        await content.CopyToAsync(destination, cancellationToken).ConfigureAwait(false);
    }
}
