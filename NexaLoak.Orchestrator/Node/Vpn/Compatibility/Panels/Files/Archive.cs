using System.Buffers.Binary;
using System.IO.Compression;
using NexaLoak.Orchestrator.Fleet;

namespace NexaLoak.Orchestrator.Compatibility.Panels.Files;

/// <summary>Unpacks those files of an untrusted gzip, zip or tar file that may have users.</summary>
internal sealed class Archive(FoundFile archive, ScratchSpace scratch)
{
    private const int MaxNesting = 6;
    private const int MaxEntries = 100_000;
    private const int MaxZipDirectoryBytes = 16 << 20;
    private const int MaxNameLength = 200;
    private const string Damaged = $"It is an archive that is damaged or cut off. {FileKinds.CopyAgain}";

    private static readonly uint[] CrcTable = [.. Enumerable.Range(0, 256).Select(CrcOfByte)];

    private readonly List<FoundFile> _files = [];
    private readonly byte[] _buffer = new byte[FileKinds.HeadBytes];

    /// <summary>The files. A database has its write-ahead log beside it.</summary>
    public List<FoundFile> Unpack()
    {
        if (archive.Nesting == MaxNesting)
        {
            throw ScratchSpace.TooMany(MaxNesting, "layers of archives");
        }

        using var content = new MeteredFile(archive.Path);
        try
        {
            (
                archive.Kind switch
                {
                    FileKind.Gzip => ReadGzip,
                    FileKind.Zip => ReadZip,
                    _ => (Action<MeteredFile>)ReadTar,
                }
            )(content);
        }
        catch (Exception error) when (error is EndOfStreamException or ArgumentException or NotSupportedException)
        {
            throw new InvalidDataException(Damaged, error);
        }

        foreach (FoundFile log in _files.Where(file => file.Kind == FileKind.Log))
        {
            if (_files.Find(file => $"{file.Name}-wal" == log.Name) is { } database)
            {
                File.Move(log.Path, $"{database.Path}-wal", overwrite: true);
            }
        }

        return _files.FindAll(file => file.Kind != FileKind.Log);
    }

    private static uint CrcOfByte(int value) =>
        Enumerable.Range(0, 8).Aggregate((uint)value, (crc, _) => (crc >> 1) ^ ((crc & 1) * 0xEDB88320));

    // The framework's messages blame an unsupported compression method for any damage.
    private static T Decompress<T>(Func<T> read)
    {
        try
        {
            return read();
        }
        catch (InvalidDataException error)
        {
            throw new InvalidDataException($"{Damaged} A zip must use the deflate method.", error);
        }
    }

    private void ReadGzip(MeteredFile content)
    {
        using var gzip = new GZipStream(content, CompressionMode.Decompress, leaveOpen: true);
        string name = archive.Name.EndsWith(".gz", StringComparison.OrdinalIgnoreCase) ? archive.Name[..^".gz".Length] : archive.Name;
        if (Save(gzip, long.MaxValue, name, archive.Rank) is var (length, _))
        {
            // GZipStream takes a file that is cut off for a complete one.
            content.Seek(-Math.Min(sizeof(uint), content.Length), SeekOrigin.End);
            content.ReadExactly(_buffer, 0, sizeof(uint));
            Require(BinaryPrimitives.ReadUInt32LittleEndian(_buffer) == (uint)length);
        }
    }

    private void ReadZip(MeteredFile content)
    {
        // ZipArchive holds its whole directory in memory.
        content.Allowance = MaxZipDirectoryBytes;
        using ZipArchive zip = Decompress(() => new ZipArchive(content, ZipArchiveMode.Read, leaveOpen: true));
        var entries = Decompress(() => zip.Entries);
        content.Allowance = long.MaxValue;
        if (
            archive.Rank == FoundFile.Chosen
            && entries.Any(entry => entry.FullName is "[Content_Types].xml" or "mimetype" or "Index/Document.iwa")
        )
        {
            throw new InvalidDataException(FileKinds.Workbook);
        }

        foreach (ZipArchiveEntry entry in entries.Count <= MaxEntries ? entries : throw ScratchSpace.TooMany(MaxEntries, "files"))
        {
            using Stream packed = entry.IsEncrypted
                ? throw new InvalidDataException("It is a zip archive with a password. Unpack it, and import the database inside.")
                : Decompress(entry.Open);
            Require(SaveEntry(packed, entry.Length, entry.FullName) is not var (_, crc) || crc == entry.Crc32);
        }
    }

    private void ReadTar(MeteredFile content)
    {
        foreach ((string name, long length) in TarReader.Files(content, MaxEntries))
        {
            SaveEntry(content, length, name);
        }
    }

    private static void Require(bool isIntact)
    {
        if (!isIntact)
        {
            throw new InvalidDataException(Damaged);
        }
    }

    private (long Length, uint Crc)? SaveEntry(Stream source, long length, string path)
    {
        string[] parts = [.. path.Split('/', '\\').Where(part => part is not ("" or "."))];
        int rank = parts is [.., "db_backup.sql" or "db_backup.sqlite"]
            ? (parts.Length == 1 ? FoundFile.Chosen : FoundFile.AtTop)
            : (parts.Length == 1 ? FoundFile.AtTop : FoundFile.InDirectory);
        return Save(source, length, FleetRules.ToText(string.Join('/', parts), MaxNameLength), rank);
    }

    // Returns null for a file that is left out.
    private (long Length, uint Crc)? Save(Stream source, long length, string name, int rank)
    {
        (long written, uint crc) = (0, uint.MaxValue);
        int count = Fill();
        FileKind kind = FileKinds.Of(_buffer.AsSpan(0, count)).Kind;
        bool isOtherText =
            kind is FileKind.Json or FileKind.Table
            && name.Length > 0
            && Path.GetExtension(name).ToLowerInvariant() is not (".json" or ".csv" or ".tsv");
        kind = isOtherText ? FileKind.Other : kind;
        if (kind == FileKind.Other && rank != FoundFile.Chosen)
        {
            return null;
        }

        _files.Add(new FoundFile(name, scratch.NewFile(), kind, rank, archive.Nesting + 1));
        using FileStream target = File.Create(_files[^1].Path);
        for (; count > 0; count = Fill())
        {
            scratch.Reserve(count);
            target.Write(_buffer, 0, count);
            written += count;

            // ZipArchive does not verify checksums.
            foreach (byte value in _buffer.AsSpan(0, archive.Kind == FileKind.Zip ? count : 0))
            {
                crc = CrcTable[(byte)(crc ^ value)] ^ (crc >> 8);
            }
        }

        return (written, ~crc);

        int Fill()
        {
            int wanted = (int)Math.Clamp(length - written, 0, _buffer.Length);
            return Decompress(() => source.ReadAtLeast(_buffer.AsSpan(0, wanted), wanted, throwOnEndOfStream: false));
        }
    }

    private sealed class MeteredFile(string path) : FileStream(path, FileMode.Open, FileAccess.Read)
    {
        public long Allowance { get; set; } = long.MaxValue;

        // In a derived class, FileStream passes reads of spans to this method too.
        public override int Read(byte[] buffer, int offset, int count) =>
            (Allowance -= count) >= 0
                ? base.Read(buffer, offset, count)
                : throw OperatorException.Invalid(
                    $"The zip's list of files is larger than {MaxZipDirectoryBytes >> 20} MiB. Import only the panel's database."
                );
    }
}
