using System.Buffers.Binary;
using System.IO.Compression;
using System.Runtime.InteropServices;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Fleet.Vpn.Rollouts;

namespace NexaLoak.Orchestrator.Features.Vpn.Engines;

/// <summary>Reads a file with an engine: the bare program, or the zip of a release.</summary>
internal static class EngineArchive
{
    private const long MaxUnpackedBytes = 512 << 20;
    private const int MachineOffset = 18;
    private const string Remedy = "Use the xray or v2ray program, or the zip of a release, for Linux on amd64 or arm64.";

    /// <summary>This machine's Debian architecture.</summary>
    public static string OwnArchitecture { get; } =
        RuntimeInformation.ProcessArchitecture is Architecture.X64
            ? "amd64"
            : RuntimeInformation.ProcessArchitecture.ToString().ToLowerInvariant();

    /// <summary>Writes the program and its companion files into a new directory.</summary>
    /// <returns>The path of the program.</returns>
    /// <exception cref="OperatorException">The file is a zip that is damaged, too large or has no engine.</exception>
    public static async Task<string> UnpackAsync(string file, string directory, string programName, CancellationToken cancellationToken)
    {
        PrivateFile.CreateFolder(directory);
        string program = Path.Combine(directory, programName);
        await using FileStream content = File.OpenRead(file);
        if (Head(file) is not [(byte)'P', (byte)'K', ..])
        {
            await WriteAsync(content, program, cancellationToken);
            return program;
        }

        try
        {
            using var zip = new ZipArchive(content);
            ZipArchiveEntry main = zip.GetEntry("xray")
                ?? zip.GetEntry("v2ray")
                ?? throw OperatorException.Invalid($"The zip has no file xray or v2ray at its top level. {Remedy}");
            ZipArchiveEntry[] entries = [main, .. zip.Entries.Where(IsCompanion).DistinctBy(entry => entry.FullName)];
            if (entries.Sum(entry => Math.Min(entry.Length, MaxUnpackedBytes + 1)) > MaxUnpackedBytes)
            {
                throw OperatorException.Invalid($"The zip unpacks to more than {MaxUnpackedBytes >> 20} MiB. {Remedy}");
            }

            foreach (ZipArchiveEntry entry in entries)
            {
                // The stream ends at the length that the zip states.
                await using Stream packed = entry.Open();
                await WriteAsync(packed, entry == main ? program : Path.Combine(directory, entry.FullName), cancellationToken);
            }

            return program;
        }
        catch (InvalidDataException error)
        {
            throw OperatorException.Invalid($"The zip is damaged: {error.Message} Download it again.");
        }
    }

    /// <summary>The Debian architecture of a program.</summary>
    /// <exception cref="OperatorException">It is no Linux program for a supported one.</exception>
    public static string ArchitectureOf(string program)
    {
        byte[] head = Head(program);
        bool isElf = head is [0x7f, (byte)'E', (byte)'L', (byte)'F', 2, 1, _, 0 or 3, ..];
        return (isElf ? BinaryPrimitives.ReadUInt16LittleEndian(head.AsSpan(MachineOffset)) : 0) switch
        {
            62 => "amd64",
            183 => "arm64",
            _ => throw OperatorException.Invalid($"The file is not a program that the servers can run. {Remedy}"),
        };
    }

    // V2Ray 4 reads its config through v2ctl. No such name leads out of the directory.
    private static bool IsCompanion(ZipArchiveEntry entry) => entry.FullName == "v2ctl" || RevisionInputs.IsFileName(entry.FullName);

    private static byte[] Head(string file)
    {
        using FileStream content = File.OpenRead(file);
        byte[] head = new byte[MachineOffset + sizeof(ushort)];
        content.ReadAtLeast(head, head.Length, throwOnEndOfStream: false);
        return head;
    }

    private static async Task WriteAsync(Stream content, string file, CancellationToken cancellationToken)
    {
        await using FileStream target = PrivateFile.Open(file, FileMode.CreateNew);
        await content.CopyToAsync(target, cancellationToken);
        if (!OperatingSystem.IsWindows() && !file.EndsWith(".dat", StringComparison.Ordinal))
        {
            File.SetUnixFileMode(target.SafeFileHandle, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        }

        DiskSync.SyncFile(target);
    }
}
