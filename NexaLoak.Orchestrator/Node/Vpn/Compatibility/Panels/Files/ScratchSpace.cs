namespace NexaLoak.Orchestrator.Compatibility.Panels.Files;

/// <summary>Names and limits all that one import writes. The files lie beside the upload, and no input chooses their names.</summary>
internal sealed class ScratchSpace(string upload) : IDisposable
{
    /// <summary>The disk space that an import leaves to the Raft log.</summary>
    public const long ReservedBytes = 256 << 20;

    private const long MaxBytes = 8L << 30;
    private const long AlwaysAllowedBytes = 256 << 20;
    private const int MinRoomBytes = 1 << 20;
    private const int MaxExpansion = 200;
    private const int MaxFiles = 1_000;
    private const int MaxDatabases = 32;

    // For a row's header, and its entries in indexes.
    private const int BytesPerRow = 100;

    private readonly long _limit = Math.Clamp(new FileInfo(upload).Length * MaxExpansion, AlwaysAllowedBytes, MaxBytes);
    private readonly long _room = new DriveInfo(Path.GetDirectoryName(Path.GetFullPath(upload))!).AvailableFreeSpace - ReservedBytes;
    private readonly List<PanelDatabase> _databases = [];
    private long _written;
    private int _files;

    /// <summary>The path for another file.</summary>
    public string NewFile() => ++_files <= MaxFiles ? $"{upload}.{_files}" : throw TooMany(MaxFiles, "databases, archives and tables");

    /// <summary>Accounts for bytes that are about to be written.</summary>
    public void Reserve(long bytes)
    {
        _written += bytes;
        if (_written > _limit)
        {
            throw new InvalidDataException(
                $"It unpacks to more than {_limit >> 20} MiB, the limit for its size. Import only the database from it."
            );
        }

        if (_written > Math.Max(_room, MinRoomBytes))
        {
            throw new OperatorException("The unpacked file does not fit in the voter's data directory. Free some disk space there.");
        }
    }

    /// <summary>Opens a database until this is disposed.</summary>
    public PanelDatabase OpenDatabase(string file)
    {
        _databases.Add(_databases.Count < MaxDatabases ? new PanelDatabase(file) : throw TooMany(MaxDatabases, "databases"));
        return _databases[^1];
    }

    /// <summary>Opens an empty database.</summary>
    public PanelDatabase CreateDatabase()
    {
        string file = NewFile();
        File.WriteAllBytes(file, []);
        return OpenDatabase(file);
    }

    /// <summary>Adds a row to a database.</summary>
    public void Insert(PanelDatabase database, string table, string[] values)
    {
        int bytes = BytesPerRow + values.Sum(value => value.Length + 1);
        Reserve(bytes);
        database.Insert(table, values, bytes);
    }

    /// <inheritdoc/>
    public void Dispose() => _databases.ForEach(database => database.Dispose());

    /// <summary>The error for a count above its limit.</summary>
    public static InvalidDataException TooMany(int limit, string what) =>
        new($"It has more than {limit} {what}. Import only the panel's database.");
}
