using System.Globalization;
using Raft.Jepsen.PowerCuts;

namespace NexaLoak.Tests.Storage;

/// <summary>
/// A file system on a loop device whose image has a hole, in a file system of memory without room to fill it: what is to be written there is lost. For a process
/// in a mount namespace of its own.
/// </summary>
internal sealed class LosingDisk : IDisposable
{
    private const int BlockBytes = 4096;
    private const int HoleBytes = 256 << 10;
    private const int FirstBlockLost = 2;
    private const int SlackBytes = 4 << 20;

    private readonly LoopFileSystem _files;
    private readonly string _image;
    private readonly string _ballast;

    /// <summary>Makes and mounts it in an empty folder.</summary>
    /// <exception cref="UnavailableException">This machine can't do it.</exception>
    public LosingDisk(FileSystemKind kind, string folder)
    {
        _image = System.IO.Path.Combine(folder, "image");
        _ballast = System.IO.Path.Combine(folder, "ballast");
        LoopFileSystem.MountMemory(folder);
        _files = new LoopFileSystem(kind, folder);

        // Nothing but the hole may lack its room.
        string length = new FileInfo(_image).Length.ToString(CultureInfo.InvariantCulture);
        SystemCommand.Run("fallocate", "--length", length, _image);
        string size = (new FileInfo(_image).Length + SlackBytes).ToString(CultureInfo.InvariantCulture);
        SystemCommand.Run("mount", "-o", $"remount,size={size}", folder);
    }

    /// <summary>Where it is mounted.</summary>
    public string Path => _files.Path;

    /// <summary>From now on the disk loses what is written a little behind some content that it holds.</summary>
    public void LoseWritesBehind(ReadOnlySpan<byte> content)
    {
        // With larger requests the loop device reports those as whole of which it wrote a part.
        File.WriteAllText($"/sys/block/{FindDevice()}/queue/max_sectors_kb", "4");
        SystemCommand.Run("sync", "--file-system", Path);
        long block = Find(content) / BlockBytes;
        string offset = ((block + FirstBlockLost) * BlockBytes).ToString(CultureInfo.InvariantCulture);
        string length = HoleBytes.ToString(CultureInfo.InvariantCulture);
        SystemCommand.Run("fallocate", "--punch-hole", "--offset", offset, "--length", length, _image);
        FillUp();
    }

    /// <summary>There is room again, and nothing is lost any more.</summary>
    public void Mend() => File.Delete(_ballast);

    /// <summary>Unmounts it in good order, and mounts it again.</summary>
    public void Remount() => _files.Restore();

    public void Dispose() => _files.Dispose();

    private string FindDevice()
    {
        string mount = File.ReadLines("/proc/self/mounts").First(line => line.Split(' ')[1] == Path);
        return System.IO.Path.GetFileName(mount.Split(' ')[0]);
    }

    private long Find(ReadOnlySpan<byte> content)
    {
        byte[] image = File.ReadAllBytes(_image);
        int found = image.AsSpan().IndexOf(content);
        return found >= 0 ? found : throw new InvalidDataException($"{_image} does not hold what was synced");
    }

    private void FillUp()
    {
        byte[] page = new byte[BlockBytes];
        using FileStream ballast = new(_ballast, FileMode.Create, FileAccess.Write, FileShare.None, bufferSize: 0);
        try
        {
            while (true)
            {
                ballast.Write(page);
            }
        }
        catch (IOException)
        {
            // That was the last of the room.
        }
    }
}
