using System.Security.Cryptography;
using Raft.Core.Storage;
using Raft.Storage.Faster.Disk;
using Raft.Storage.Faster.Format;

namespace Raft.Storage.Faster.Recovery;

/// <summary>
/// Whose a directory is: makes an empty one a node's, and keeps all other nodes out of it. An identity that was given stands in the marker; the name of a
/// hosted node that was given none in the <see cref="OwnerFile"/>.
/// </summary>
internal static class DirectoryOwnership
{
    /// <summary>Reads the marker, or creates the directory's first files and marker.</summary>
    /// <param name="disk">The directory.</param>
    /// <param name="options">Names the owner.</param>
    /// <param name="geometry">The sizes for a new log.</param>
    /// <param name="isUnwritten">Whether this call allocated the first file without filling it.</param>
    /// <exception cref="StorageOpenException">The directory is another node's.</exception>
    /// <exception cref="StorageCorruptedException">The marker is missing or damaged although there is data, or the owner's file is damaged.</exception>
    public static MarkerFile OpenMarker(IDisk disk, FasterStorageOptions options, LogGeometry geometry, out bool isUnwritten)
    {
        isUnwritten = false;
        if (!disk.List().Contains(MarkerFile.Name))
        {
            CreateFirstFiles(disk, options.Identity, geometry, out isUnwritten);
        }

        MarkerFile marker = MarkerFile.Open(disk);
        try
        {
            RequireOwner(disk, marker.Current, options);
            return marker;
        }
        catch
        {
            marker.Dispose();
            throw;
        }
    }

    /// <summary>Whose the directory of a marker is; empty when it is nobody's.</summary>
    /// <exception cref="StorageCorruptedException">The owner's file is damaged.</exception>
    public static string OwnerOf(IDisk disk, Marker marker) => marker.Identity.Length > 0 ? marker.Identity : OwnerFile.Read(disk) ?? "";

    /// <summary>Makes a directory that is nobody's the hosted node's. Only for one that was found to be sound: a refusal changes nothing.</summary>
    public static void Adopt(IDisk disk, Marker marker, FasterStorageOptions options)
    {
        if (options.HostedNode.Length > 0 && OwnerOf(disk, marker).Length == 0)
        {
            OwnerFile.Write(disk, options.HostedNode);
        }
    }

    private static void RequireOwner(IDisk disk, Marker marker, FasterStorageOptions options)
    {
        string owner = OwnerOf(disk, marker);
        string self = options.Identity.Length > 0 ? options.Identity : options.HostedNode;

        // Who gives no name at all can't be told from the owner, and is let in as long as the marker has none either.
        bool isOpenToAll = marker.Identity.Length == 0 && options.Identity.Length == 0 && (owner.Length == 0 || self.Length == 0);
        if (owner == self || isOpenToAll)
        {
            return;
        }

        string otherwise = owner.Length == 0 ? "give no identity, as when it was created"
            : marker.Identity.Length == 0 ? $"and only the name has changed, delete {disk.PathOf(OwnerFile.Name)}"
            : $"give the identity \"{owner}\"";
        throw new StorageOpenException(
            $"The storage directory of {disk.PathOf(MarkerFile.Name)} belongs to \"{owner}\", not to \"{self}\". "
            + $"Use this node's own directory, or an empty one. If this is its own, {otherwise}.");
    }

    private static void CreateFirstFiles(IDisk disk, string identity, LogGeometry geometry, out bool isUnwritten)
    {
        // Without a marker there may be what a crash left of this very method: a first file of nothing but zeros.
        if (DirectoryReading.FindDataWithoutMarker(disk) is StorageFinding damage)
        {
            throw damage.ToException();
        }

        using (var first = new SegmentFiles(disk, geometry))
        {
            first.OpenExisting();
            first.DeleteFrom(0);
            isUnwritten = geometry.SegmentBytes > SegmentFile.PartBytes && disk.TryAllocate(SegmentFiles.NameOf(0), geometry.SegmentBytes);
            if (!isUnwritten)
            {
                first.Ensure(0);
            }
        }

        uint salt = (uint)RandomNumberGenerator.GetInt32(int.MaxValue);
        MarkerFile.Create(disk, new Marker(1, 0, salt, geometry, identity, Checkpoint.Empty));
    }
}
