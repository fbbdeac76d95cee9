using System.Buffers.Binary;
using Raft.Core.Log;
using Raft.Core.Membership;
using Raft.Core.Storage;

namespace Raft.Core.Node.Recovery;

/// <summary>
/// A cluster's state in one file, as <see cref="RaftNode.BackupAsync"/> writes it: starts a new cluster with any members. The restored
/// cluster has an ID of its own, and refuses nodes of the old one.
/// </summary>
/// <remarks>
/// The file: <c>RAFTBAK1</c>; the term of the node that wrote it, index, length and CRC-32C of the content, and the CRC-32C of all that, as little-endian numbers of
/// 8, 8, 8, 4 and 4 bytes; and the content of the snapshot. With a state machine version above 1, the first eight bytes are
/// <c>RAFTB2</c> and that version in two bytes.
/// </remarks>
public static class ClusterBackup
{
    internal const int HeaderBytes = 40;

    /// <summary>Session IDs are log indexes, so a restore skips more indexes than the old cluster can have used since the backup.</summary>
    internal const ulong IndexGap = 1UL << 40;

    private static ReadOnlySpan<byte> Magic => "RAFTBAK1"u8;

    private static ReadOnlySpan<byte> VersionedMagic => "RAFTB2"u8;

    /// <summary>
    /// Writes the state into an empty storage. Do so with the same file and the same members on each of them, dispose the storages, and start the nodes as usual: they go by
    /// what is there. Or do so on one, as the only member, and let the others join it.
    /// </summary>
    /// <param name="backup">The file, from its beginning.</param>
    /// <param name="storage">An empty one, opened, and not started: no node runs on it.</param>
    /// <param name="members">The members from now on.</param>
    /// <exception cref="InvalidDataException">The file is no backup, or it is damaged or cut off. The storage is empty as before.</exception>
    /// <exception cref="RecoveryRefusedException">The storage holds something, or there would be nobody to vote.</exception>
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
                    written < size ? $"The backup is cut off: {written} of {size} bytes of its state are there." : "The backup is damaged: its state is not what was written.");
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
