using NexaLoak.Orchestrator.Fleet;
using static NexaLoak.Orchestrator.Compatibility.Panels.Files.SqlLexer;

namespace NexaLoak.Orchestrator.Compatibility.Panels.Files;

/// <summary>Copies the rows of the panels' tables from an SQL dump to scratch databases. None of the dump's SQL is executed.</summary>
internal sealed class SqlDump
{
    private static readonly string[] Constraints = ["PRIMARY", "UNIQUE", "CONSTRAINT", "FOREIGN", "CHECK", "FULLTEXT", "SPATIAL"];

    private readonly Dictionary<string, PanelDatabase> _databases = [];
    private readonly Dictionary<(string Database, string Name), string[]> _columns = [];
    private readonly ScratchSpace _scratch;
    private readonly SqlLexer _sql;
    private string _database = "";
    private bool _isSqlite;
    private bool _hasRows;

    // Whether a header or a transaction has begun whose end has not come yet.
    private bool _awaitsFooter;
    private bool _awaitsCommit;

    private SqlDump(TextReader text, ScratchSpace scratch) => (_scratch, _sql) = (scratch, new SqlLexer(text, OnComment));

    /// <summary>The databases and schemas that have any of the tables, by name.</summary>
    /// <exception cref="InvalidDataException">The dump is cut off, or has values that are not literals.</exception>
    public static Dictionary<string, PanelDatabase> Load(string file, ScratchSpace scratch)
    {
        using TextReader text = TextFile.Open(file);
        var dump = new SqlDump(text, scratch);
        for (dump._sql.Next(); dump._sql.Kind != Token.End; dump._sql.Next())
        {
            dump.ReadStatement();
        }

        return dump._awaitsFooter || dump._awaitsCommit ? throw CutOff()
            : dump._hasRows ? dump._databases
            : [];
    }

    private void OnComment(string comment)
    {
        _sql.HasEscapes |= !_isSqlite && comment is ['!', ..] or ['M', '!', ..];
        if (comment.Contains("@OLD_SQL_MODE", StringComparison.Ordinal))
        {
            _awaitsFooter = comment.Contains("@OLD_SQL_MODE=", StringComparison.Ordinal);
        }
        else if (
            comment.Trim() is "PostgreSQL database dump" or "PostgreSQL database dump complete"
            || comment.StartsWith(" Dump completed", StringComparison.Ordinal)
        )
        {
            _awaitsFooter = !comment.Contains("complete", StringComparison.Ordinal);
        }
    }

    // Ends at the statement's last token.
    private void ReadStatement()
    {
        if (_sql.Is('\\') || _sql.Is('#') || _sql.Is("mysqldump") || _sql.Is("mariadb") || _sql.Is("pg_dump"))
        {
            // A command of psql, a comment, or a warning of the dump program.
            string line = _sql.ReadLine();
            _database = line.StartsWith("connect ", StringComparison.Ordinal) ? line["connect ".Length..] : _database;
        }
        else if (_sql.Is("DELIMITER"))
        {
            // MySQL's triggers and routines follow, which contain statements of their own.
            for (string line = $"DELIMITER {_sql.ReadLine().Trim()}"; line.Trim() != "DELIMITER ;"; )
            {
                line = _sql.ReadLine();
            }
        }
        else if (Accept("COPY"))
        {
            ReadCopy();
        }
        else
        {
            _isSqlite |= _sql.Is("PRAGMA");
            _awaitsCommit = _sql.Is("BEGIN") || (_awaitsCommit && !_sql.Is("COMMIT") && !_sql.Is("END"));
            if (Accept("BEGIN"))
            {
                _isSqlite |= _sql.Is("TRANSACTION");
            }
            else if (Accept("USE"))
            {
                _database = _sql.Take();
            }
            else if (Accept("CREATE"))
            {
                ReadCreate();
            }
            else if (Accept("INSERT") || Accept("REPLACE"))
            {
                ReadInsert();
            }

            SkipStatement();
        }
    }

    private bool Accept(string keyword) => _sql.Is(keyword) && _sql.Take().Length > 0;

    private void SkipStatement()
    {
        for (_sql.IsSkipping = true; !_sql.Is(';'); _sql.Next())
        {
            if (_sql.Kind == Token.End)
            {
                throw CutOff();
            }
        }

        _sql.IsSkipping = false;
    }

    private void SkipWordsThrough(string keyword)
    {
        while (!Accept(keyword))
        {
            _ = _sql.Kind == Token.Word ? _sql.Take() : throw _sql.Error($"has an INSERT without {keyword}, and the import runs no SQL");
        }
    }

    // Returns null for a table that no reader uses.
    private (string Database, string Name)? ReadTable()
    {
        (string database, string name) = (_database, _sql.Take());
        while (_sql.Is('.'))
        {
            _sql.Next();
            (database, name) = (name == "public" ? _database : $"{_database}.{name}".TrimStart('.'), _sql.Take());
        }

        return PanelDatabase.Tables.Contains(name) ? (FleetRules.ToText(database, 2 * FleetLimits.NameLength), name) : null;
    }

    private void ReadCreate()
    {
        if (_isSqlite && Accept("TRIGGER"))
        {
            while (!_sql.Is("END"))
            {
                SkipStatement();
                _sql.Next();
            }
        }
        else if (Accept("TABLE") && (!Accept("IF") || (Accept("NOT") && Accept("EXISTS"))) && ReadTable() is { } table && _sql.Is('('))
        {
            // MySQL quotes all columns, so that KEY starts an index. Elsewhere it may be a column.
            bool hasQuotedColumns = false;
            string[] items = SqlValues.ReadList(_sql, () =>
            {
                hasQuotedColumns |= _sql.Kind == Token.Name;
                bool isColumn =
                    !Constraints.Any(_sql.Is) && !((hasQuotedColumns || _sql.HasEscapes) && (_sql.Is("KEY") || _sql.Is("INDEX")));
                string name = _sql.Take();
                for (int depth = 0; depth > 0 || !(_sql.Is(',') || _sql.Is(')')); _sql.Take())
                {
                    depth +=
                        _sql.Is('(') ? 1
                        : _sql.Is(')') ? -1
                        : 0;
                }

                return isColumn ? name : "";
            });
            _sql.HasEscapes |= _sql.Is("ENGINE");
            Create(table, Array.FindAll(items, item => item.Length > 0));
        }
    }

    private void Create((string Database, string Name) table, string[] columns)
    {
        if (!_columns.TryAdd(table, columns))
        {
            throw _sql.Error($"creates the table {table.Name} again. Dump only the panel's database, once");
        }

        if (!_databases.TryGetValue(table.Database, out PanelDatabase? database))
        {
            _databases[table.Database] = database = _scratch.CreateDatabase();
        }

        database.Create(table.Name, columns);
    }

    private void ReadInsert()
    {
        SkipWordsThrough("INTO");
        _sql.HasEscapes |= _sql.HasBackticks && !_isSqlite;
        if (ReadTable() is { } table)
        {
            Action<string[]> add = ReadColumns(table);
            SkipWordsThrough("VALUES");
            for (add(SqlValues.ReadRow(_sql)); _sql.Is(','); add(SqlValues.ReadRow(_sql)))
            {
                _sql.Next();
            }
        }
    }

    private void ReadCopy()
    {
        Action<string[]>? add = ReadTable() is { } table ? ReadColumns(table) : null;
        bool hasRows = false;
        while (!_sql.Is(';'))
        {
            hasRows |= _sql.Is("stdin");
            _sql.Take();
        }

        if (hasRows)
        {
            _sql.IsSkipping = add is null;
            _sql.ReadLine();
            for (string line = _sql.ReadLine(); line != @"\."; line = _sql.ReadLine())
            {
                add?.Invoke(SqlValues.SplitCopyRow(line));
            }

            _sql.IsSkipping = false;
        }
    }

    // Reads the optional list of columns, and returns what stores a row with those columns.
    private Action<string[]> ReadColumns((string Database, string Name) table)
    {
        string[]? named = _sql.Is('(') ? SqlValues.ReadList(_sql, _sql.Take) : null;
        if (!_columns.ContainsKey(table))
        {
            Create(table, named ?? throw _sql.Error($"has rows of {table.Name}, but no CREATE TABLE for it. Dump the schema too"));
        }

        string[] columns = _columns[table];
        named ??= columns;
        int[] positions = Array.ConvertAll(columns, column => Array.IndexOf(named, column));
        return values =>
        {
            string[] row =
                values.Length == named.Length && positions.Count(position => position >= 0) == named.Length
                    ? Array.ConvertAll(positions, position => position < 0 ? "" : values[position])
                    : throw _sql.Error($"has a row that does not fit the columns of {table.Name}. {FileKinds.CopyAgain.TrimEnd('.')}");
            _scratch.Insert(_databases[table.Database], table.Name, row);
            _hasRows = true;
        };
    }
}
