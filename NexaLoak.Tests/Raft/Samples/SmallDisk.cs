namespace NexaLoak.Tests.Samples;

/// <summary>A small file system of memory, mounted in a namespace of its own, which ends with the process that holds it, at the latest with this one.</summary>
internal sealed class SmallDisk : IDisposable
{
    private readonly ProgramRun _holder;
    private readonly string _folder;

    private SmallDisk(ProgramRun holder, string folder)
    {
        _holder = holder;
        _folder = folder;
    }

    /// <summary>The command line that runs a program where the disk is mounted.</summary>
    public IReadOnlyList<string> Wrapper => ["nsenter", $"--target={_holder.Pid}", "--mount", $"--wd={Path.GetDirectoryName(_folder)}"];

    /// <summary>Mounts it on a folder. Ignores the test where that can't be done.</summary>
    public static SmallDisk Mount(string folder, int megabytes)
    {
        Prerequisites.Root();
        string script = $"mount -t tmpfs -o size={megabytes}m raft-test '{folder}' && echo mounted && exec cat";
        var disk = new SmallDisk(ProgramRun.StartCommand("unshare", "--mount", "--", "sh", "-c", script), folder);
        if (disk._holder.ReadLineAsync().GetAwaiter().GetResult() != "mounted")
        {
            disk.Dispose();
            throw Prerequisites.Missing("namespaces", "A tmpfs cannot be mounted.");
        }

        return disk;
    }

    /// <summary>Makes it larger.</summary>
    public void Grow(int megabytes) =>
        ProgramRun.CheckAsync([.. Wrapper, "mount", "-o", $"remount,size={megabytes}m", _folder]).GetAwaiter().GetResult();

    public void Dispose() => _holder.Dispose();
}
