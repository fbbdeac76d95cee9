namespace NexaLoak.Orchestrator.Compatibility.Panels.Files;

/// <summary>The kinds of file that an import tells apart.</summary>
internal enum FileKind
{
    /// <summary>None that an import reads.</summary>
    Other,

    /// <summary>An SQLite database.</summary>
    Database,

    /// <summary>The write-ahead log of an SQLite database.</summary>
    Log,

    /// <summary>SQL statements.</summary>
    Dump,

    /// <summary>A PostgreSQL dump that only <c>pg_restore</c> reads.</summary>
    CustomDump,

    /// <summary>One compressed file.</summary>
    Gzip,

    /// <summary>A zip archive.</summary>
    Zip,

    /// <summary>A tar archive.</summary>
    Tar,

    /// <summary>JSON.</summary>
    Json,

    /// <summary>Any other text, which may be a table.</summary>
    Table,
}
