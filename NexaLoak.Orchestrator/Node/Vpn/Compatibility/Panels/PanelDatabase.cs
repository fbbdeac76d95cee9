using System.Buffers;
using System.Runtime.InteropServices;
using System.Text.Json;
using NexaLoak.Orchestrator.Compatibility.Panels.Files;
using SQLitePCL;

namespace NexaLoak.Orchestrator.Compatibility.Panels;

/// <summary>A private copy of an untrusted SQLite database, opened with the system's library. Rows are returned as JSON objects.</summary>
internal sealed class PanelDatabase : IDisposable
{
    /// <summary>The tables that the readers use. A dump's other tables are skipped.</summary>
    public static readonly HashSet<string> Tables =
    [
        .. "users jwt proxies inbounds exclude_inbounds_association user_usage_logs next_plans users_services".Split(' '),
        .. "admins admin_roles groups users_groups_association inbounds_groups_association core_configs".Split(' '),
        .. "clients client_inbounds client_traffics inbound_fallbacks".Split(' '),
        .. "user_traffic internal_squads internal_squad_members internal_squad_inbounds config_profile_inbounds".Split(' '),
    ];

    private const int MaxCellBytes = 64 << 10;
    private const int MaxColumnNameLength = 64;
    private const int WriteVersionOffset = 19;
    private const int MaxRelatedRows = 1_000;
    private const int StepsPerCheck = 1_000;

    // Far more than any honest database needs. A damaged one can make a scan endless.
    private const int StepsPerByte = 100;

    private static readonly Lock Loading = new();
    private static bool _isLoaded;

    private readonly sqlite3 _connection;
    private readonly ArrayBufferWriter<byte> _row = new();
    private readonly HashSet<(string, string)> _indexes = [];
    private readonly HashSet<string> _tables;
    private long _steps;

    /// <summary>Opens the file and its write-ahead log. Both are modified.</summary>
    public PanelDatabase(string file)
    {
        LoadLibrary();
        MayLackLog = FileKinds.HeadOf(file).ElementAtOrDefault(WriteVersionOffset) == 2 && !File.Exists($"{file}-wal");
        _steps =
            StepsPerByte
            * (MaxCellBytes + new FileInfo(file).Length + (new FileInfo($"{file}-wal") is { Exists: true } log ? log.Length : 0));
        int opened = raw.sqlite3_open_v2(file, out _connection, raw.SQLITE_OPEN_READWRITE, null);
        try
        {
            Check(opened);
            raw.sqlite3_progress_handler(_connection, StepsPerCheck, _ => (_steps -= StepsPerCheck) < 0 ? 1 : 0, null);

            // Sorting for a large index needs temporary files.
            string directory = Path.GetDirectoryName(Path.GetFullPath(file))!.Replace("'", "''", StringComparison.Ordinal);
            Execute($"PRAGMA temp_store_directory = '{directory}'");
            Check(
                raw.sqlite3_exec(
                    _connection,
                    """
                    PRAGMA hard_heap_limit = 134217728; PRAGMA trusted_schema = OFF; PRAGMA cell_size_check = ON; PRAGMA mmap_size = 0;
                    PRAGMA synchronous = OFF; PRAGMA cache_size = -8192; BEGIN
                    """
                )
            );

            // Views and virtual tables would run the file's own code.
            _tables =
            [
                .. Query("SELECT name FROM sqlite_master WHERE type = 'table' AND sql LIKE 'CREATE TABLE%'")
                    .Select(row => row.Text("name")),
            ];
        }
        catch
        {
            _connection.Dispose();
            throw;
        }
    }

    /// <summary>Whether it is in write-ahead mode, and came without its log.</summary>
    public bool MayLackLog { get; }

    /// <summary>Whether it has an ordinary table of this name.</summary>
    public bool Has(string table) => _tables.Contains(table);

    /// <summary>Whether it has an ordinary table with this column.</summary>
    public bool Has(string table, string column) =>
        Has(table) && Query($"PRAGMA table_info([{table}])").Any(row => row.Exact("name") == column);

    /// <summary>The newest row with a value in a column; undefined if there is none.</summary>
    public JsonElement Row(string table, string column, string value) =>
        value.Length == 0 ? default : Rows(table, column, value).FirstOrDefault();

    /// <summary>Creates one of the <see cref="Tables"/>. Column names are untrusted, so any but a plain word is replaced.</summary>
    public void Create(string table, string[] columns)
    {
        IEnumerable<string> names = columns.Select(
            (name, index) =>
                name.Length is > 0 and <= MaxColumnNameLength && name.All(sign => char.IsAsciiLetterOrDigit(sign) || sign == '_')
                    ? name
                    : $"column {index}"
        );
        Execute($"CREATE TABLE [{table}] ({string.Join(", ", names.Select(name => $"[{name}] TEXT"))})");
        _tables.Add(table);
    }

    /// <summary>Adds a row of about this size to a table from <see cref="Create"/>.</summary>
    public void Insert(string table, string[] values, int bytes)
    {
        _steps += (long)StepsPerByte * bytes;
        Execute($"INSERT INTO [{table}] VALUES ({string.Join(',', values.Select(_ => '?'))})", values);
    }

    /// <summary>The rows of a table; none if it is missing.</summary>
    public IEnumerable<JsonElement> Rows(string table) => Has(table) ? Query($"SELECT * FROM [{table}]") : [];

    /// <summary>The newest rows with a value in a column, newest first; none if the table is missing.</summary>
    public IEnumerable<JsonElement> Rows(string table, string column, string value)
    {
        if (Has(table) && _indexes.Add((table, column)))
        {
            Execute($"CREATE INDEX nexaloak_{table}_{column} ON [{table}] ([{column}])");
        }

        return Has(table) ? Query($"SELECT * FROM [{table}] WHERE [{column}] = ? ORDER BY rowid DESC LIMIT {MaxRelatedRows}", value) : [];
    }

    /// <summary>Runs a statement without a result.</summary>
    public void Execute(string sql, params string[] values)
    {
        using sqlite3_stmt statement = Prepare(sql, values);
        Check(raw.sqlite3_step(statement));
    }

    /// <summary>Runs a query. Long cells are cut; <see cref="CopyCell"/> reads them whole.</summary>
    public IEnumerable<JsonElement> Query(string sql, params string[] values)
    {
        using sqlite3_stmt statement = Prepare(sql, values);
        while (Check(raw.sqlite3_step(statement)) == raw.SQLITE_ROW)
        {
            yield return ReadRow(statement);
        }
    }

    /// <summary>Writes the first cell of a query to a stream.</summary>
    public void CopyCell(Stream target, string sql, params string[] values)
    {
        using sqlite3_stmt statement = Prepare(sql, values);
        if (Check(raw.sqlite3_step(statement)) == raw.SQLITE_ROW)
        {
            target.Write(raw.sqlite3_column_blob(statement, 0));
        }
    }

    /// <summary>The whole first cell of a query.</summary>
    public ReadOnlySpan<byte> Cell(string sql, params string[] values)
    {
        using var cell = new MemoryStream();
        CopyCell(cell, sql, values);
        return cell.GetBuffer().AsSpan(0, (int)cell.Length);
    }

    /// <inheritdoc/>
    public void Dispose() => _connection.Dispose();

    /// <exception cref="OperatorException">The system has no SQLite.</exception>
    public static void LoadLibrary()
    {
        lock (Loading)
        {
            if (_isLoaded)
            {
                return;
            }

            // On Linux, the name without a version exists only with the development package.
            if (!NativeLibrary.TryLoad(OperatingSystem.IsMacOS() ? "libsqlite3.dylib" : "libsqlite3.so.0", out nint library))
            {
                throw new OperatorException(
                    $"Reading a database needs SQLite, which {Environment.MachineName} lacks. Run 'apt install libsqlite3-0' there."
                );
            }

            NativeLibrary.SetDllImportResolver(typeof(SQLite3Provider_sqlite3).Assembly, (name, _, _) => name == "sqlite3" ? library : 0);
            raw.SetProvider(new SQLite3Provider_sqlite3());
            _isLoaded = true;
        }
    }

    private sqlite3_stmt Prepare(string sql, string[] values)
    {
        Check(raw.sqlite3_prepare_v2(_connection, sql, out sqlite3_stmt statement));
        for (int i = 0; i < values.Length; i++)
        {
            Check(raw.sqlite3_bind_text(statement, i + 1, values[i]));
        }

        return statement;
    }

    private JsonElement ReadRow(sqlite3_stmt statement)
    {
        _row.ResetWrittenCount();
        using var json = new Utf8JsonWriter(_row);
        json.WriteStartObject();
        for (int i = 0; i < raw.sqlite3_column_count(statement); i++)
        {
            if (raw.sqlite3_column_blob(statement, i) is { IsEmpty: false } cell)
            {
                json.WriteString(raw.sqlite3_column_name(statement, i).utf8_to_string(), cell[..Math.Min(cell.Length, MaxCellBytes)]);
            }

            if (json.BytesCommitted > JsonUserList.MaxItemBytes)
            {
                throw new InvalidDataException("A row is larger than 1 MiB.");
            }
        }

        json.WriteEndObject();
        json.Flush();
        return JsonElement.Parse(_row.WrittenSpan);
    }

    private int Check(int result) =>
        result is raw.SQLITE_OK or raw.SQLITE_ROW or raw.SQLITE_DONE
            ? result
            : throw new InvalidDataException($"SQLite reports: {raw.sqlite3_errmsg(_connection).utf8_to_string()}.");
}
