using System.Globalization;
using System.Text;
using Raft.Core.Storage;
using Raft.Storage.Faster.Disk;

namespace Raft.Storage.Faster.Recovery;

/// <summary>
/// The file that names the node of a directory whose marker names none: one line with a CRC-32C of the name and the name, such as <c>1c291ca3 shop/1</c>. It
/// stands beside the marker, so that a program that knows of no such file opens the directory as before.
/// </summary>
internal static class OwnerFile
{
    /// <summary>Name of the file.</summary>
    public const string Name = "owner";

    private const int ChecksumDigits = 8;
    private const int MaxBytes = ChecksumDigits + 1 + FasterStorageOptions.MaxIdentityBytes + 1;

    /// <summary>The owner; <c>null</c> when there is no such file.</summary>
    /// <exception cref="StorageCorruptedException">The file is not what had been written.</exception>
    public static string? Read(IDisk disk)
    {
        if (!disk.List().Contains(Name))
        {
            return null;
        }

        using IDiskFile file = disk.Open(Name);
        byte[] content = new byte[Math.Min(file.Length, MaxBytes + 1)];
        file.Read(0, content);
        string owner = content.Length > ChecksumDigits + 2 ? Encoding.UTF8.GetString(content.AsSpan()[(ChecksumDigits + 1)..^1]) : "";
        return owner.Length > 0 && content.AsSpan().SequenceEqual(Encode(owner))
            ? owner
            : throw new StorageCorruptedException(
                $"{file.Path} is damaged: the directory's owner is unknown. If this node owns it, delete that file and restart.");
    }

    /// <summary>Names the owner, durably.</summary>
    public static void Write(IDisk disk, string owner) => disk.Publish(Name, Encode(owner));

    private static byte[] Encode(string owner)
    {
        byte[] name = Encoding.UTF8.GetBytes(owner);
        return [.. Encoding.ASCII.GetBytes(Crc32C.Append(0, name).ToString("x8", CultureInfo.InvariantCulture)), (byte)' ', .. name, (byte)'\n'];
    }
}
