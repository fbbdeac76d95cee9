using System.ComponentModel;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;

namespace NexaLoak.Orchestrator.Processes;

/// <summary>
/// Lets a group use single files of this process's user, through POSIX ACLs. The last part of a path is never followed if it is a link,
/// because the group may have put it there.
/// </summary>
[UnsupportedOSPlatform("windows")]
internal sealed partial class GroupAccess(uint group)
{
    private const string Attribute = "system.posix_acl_access";
    private const uint FormatVersion = 2;
    private const int MaxBytes = 4096;
    private const int OwnerShift = 6;
    private const int GroupShift = 3;
    private const int NotPermitted = 1;
    private const int Missing = 2;
    private const int Denied = 13;
    private const int ReadOnly = 30;
    private const int NotSupported = 95;
    private const UnixFileMode Everything = UnixFileMode.OtherRead | UnixFileMode.OtherWrite | UnixFileMode.OtherExecute;

    private enum Tag : ushort
    {
        Owner = 0x01,
        OwningGroup = 0x04,
        NamedGroup = 0x08,
        Mask = 0x10,
        Others = 0x20,
    }

    /// <summary>The access of the group with a name; <c>null</c> if there is no such group.</summary>
    public static GroupAccess? Of(string name) =>
        GetGroup(name) is not 0 and var entry ? new GroupAccess((uint)Marshal.ReadInt32(entry, 2 * nint.Size)) : null;

    /// <summary>
    /// Grants rights to a path, and passage through the closed directories above it. Their other entries stay closed to the group,
    /// whatever their modes. What this user does not own keeps its permissions.
    /// </summary>
    /// <param name="path">The path. Nothing happens if it does not exist.</param>
    /// <param name="rights">The rights, as the bits for other users.</param>
    /// <exception cref="IOException">The system has failed to store them.</exception>
    public void Grant(string path, UnixFileMode rights)
    {
        if (!Path.Exists(path))
        {
            return;
        }

        string[] parents = [.. ParentsOf(path).Reverse()];
        foreach (string parent in parents.SkipWhile(IsOpen))
        {
            if (Add(parent, UnixFileMode.OtherExecute) && !IsOpen(parent))
            {
                CloseEntries(parent);
            }
        }

        if (new FileInfo(path).LinkTarget is null && File.GetUnixFileMode(path) is var mode)
        {
            // The group gets no right that the owner lacks, such as to run a data file.
            rights &= (UnixFileMode)((int)mode >> OwnerShift);
            if (!parents.All(IsOpen) || !mode.HasFlag(rights))
            {
                Add(path, rights);
            }
        }
    }

    private static bool IsOpen(string directory) => File.GetUnixFileMode(directory).HasFlag(UnixFileMode.OtherExecute);

    private static IEnumerable<string> ParentsOf(string path) =>
        Path.GetDirectoryName(path) is { } parent ? ParentsOf(parent).Prepend(parent) : [];

    private static Entry[] Read(string path, UnixFileMode mode)
    {
        byte[] value = new byte[MaxBytes];
        return GetAttribute(path, Attribute, value, MaxBytes) is > 0 and var length
            ? MemoryMarshal.Cast<byte, Entry>(value.AsSpan(sizeof(uint)..(int)length)).ToArray()
            : [Part(Tag.Owner, OwnerShift), Part(Tag.OwningGroup, GroupShift), Part(Tag.Others, 0)];

        Entry Part(Tag tag, int shift) => new(tag, (ushort)(((int)mode >> shift) & (int)Everything));
    }

    // An entry for the group takes precedence over the bits for other users.
    private void CloseEntries(string directory)
    {
        foreach (FileSystemInfo entry in new DirectoryInfo(directory).EnumerateFileSystemInfos())
        {
            if (entry.Exists && (entry.UnixFileMode & Everything) != 0)
            {
                Add(entry.FullName, UnixFileMode.None);
            }
        }
    }

    /// <returns>Whether the path has the rights now.</returns>
    private bool Add(string path, UnixFileMode rights)
    {
        FileSystemInfo file = Directory.Exists(path) ? new DirectoryInfo(path) : new FileInfo(path);
        if (!file.Exists || file.LinkTarget is not null)
        {
            return false;
        }

        Entry[] old = Read(path, file.UnixFileMode);
        Entry[] next = With(old, (ushort)rights);
        byte[] value = [.. BitConverter.GetBytes(FormatVersion), .. MemoryMarshal.AsBytes(next.AsSpan())];
        if (old.SequenceEqual(next) || SetAttribute(path, Attribute, value, value.Length, 0) == 0)
        {
            return true;
        }

        switch (Marshal.GetLastPInvokeError())
        {
            case NotPermitted or Missing or Denied or ReadOnly:
                return false;
            case NotSupported:
                // Without ACLs, only the bits for all users reach the group.
                file.UnixFileMode |= rights;
                return true;
            case var code:
                throw new IOException($"The permissions of {path} cannot be set: {new Win32Exception(code).Message}.");
        }
    }

    private Entry[] With(Entry[] entries, ushort rights)
    {
        Entry own = entries.FirstOrDefault(entry => entry.Tag == Tag.NamedGroup && entry.Id == group, new(Tag.NamedGroup, 0, group));
        Entry mask = entries.Last(entry => entry.Tag is Tag.OwningGroup or Tag.Mask);
        Entry[] changed = [own with { Rights = (ushort)(own.Rights | rights) }, new(Tag.Mask, (ushort)(mask.Rights | rights))];
        return [.. changed.UnionBy(entries, entry => (entry.Tag, entry.Id)).OrderBy(entry => (entry.Tag, entry.Id))];
    }

    [LibraryImport("libc", EntryPoint = "getgrnam", StringMarshalling = StringMarshalling.Utf8)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial nint GetGroup(string name);

    [LibraryImport("libc", EntryPoint = "lgetxattr", StringMarshalling = StringMarshalling.Utf8)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial nint GetAttribute(string path, string name, Span<byte> value, nint size);

    [LibraryImport("libc", EntryPoint = "lsetxattr", StringMarshalling = StringMarshalling.Utf8, SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int SetAttribute(string path, string name, ReadOnlySpan<byte> value, nint size, int flags);

    [StructLayout(LayoutKind.Sequential)]
    private readonly record struct Entry(Tag Tag, ushort Rights, uint Id = uint.MaxValue);
}
