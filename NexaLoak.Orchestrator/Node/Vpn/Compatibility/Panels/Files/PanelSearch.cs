namespace NexaLoak.Orchestrator.Compatibility.Panels.Files;

/// <summary>Finds the one database or list of users in an upload, through any archives around it.</summary>
internal static class PanelSearch
{
    /// <summary>Marzban or its successor PasarGuard.</summary>
    public const string Marzban = "Marzban";

    /// <summary>3x-ui.</summary>
    public const string Xui = "3x-ui";

    /// <summary>Remnawave.</summary>
    public const string Remnawave = "Remnawave";

    /// <summary>The panel that a database belongs to; <c>null</c> for none, such as a shop bot's.</summary>
    public static string? PanelOf(PanelDatabase database) =>
        database.Has("users_services") ? "Marzneshin"
        : database.Has("users", "vless_uuid") && database.Has("users", "short_uuid") ? Remnawave
        : database.Has("users") && (database.Has("jwt") || database.Has("proxies")) ? Marzban
        : database.Has("inbounds", "settings") ? Xui
        : null;

    /// <summary>The file with the users, its database if it is one or a dump of one, and the other files of its archive.</summary>
    /// <exception cref="InvalidDataException">There is none, or there are several.</exception>
    public static (FoundFile File, PanelDatabase? Database, List<FoundFile> Others) Find(string upload, ScratchSpace scratch)
    {
        List<FoundFile> pending = [new("", upload, FileKinds.Of(FileKinds.HeadOf(upload)).Kind)];
        for (int rank = FoundFile.Chosen; rank <= FoundFile.InDirectory; rank++)
        {
            List<(FoundFile File, PanelDatabase? Database)> found = [];
            while (pending.Find(file => file.Rank <= rank && file.Kind is not (FileKind.Json or FileKind.Table)) is { } next)
            {
                pending.Remove(next);
                try
                {
                    if (next.Kind is FileKind.Gzip or FileKind.Zip or FileKind.Tar)
                    {
                        pending.AddRange(new Archive(next, scratch).Unpack());
                    }
                    else
                    {
                        found.AddRange(Open(next, scratch));
                    }
                }
                catch (InvalidDataException error) when (next.Name.Length > 0)
                {
                    throw new InvalidDataException($"It contains {next.Name}. {error.Message}", error);
                }
            }

            if (found.Count > 0)
            {
                return found is [var only] ? (only.File, only.Database, pending) : throw Several(found.Select(source => source.File));
            }
        }

        return pending switch
        {
            [var list] => (list, null, []),
            [] => throw new InvalidDataException("It is an archive without a panel's database or SQL dump."),
            _ => throw new InvalidDataException("It is an archive without a panel's database or SQL dump. Unpack it, and import one file."),
        };
    }

    private static InvalidDataException Several(IEnumerable<FoundFile> files) =>
        new(
            $"It has the databases of several panels. Unpack or dump the current one, and "
                + $"import only that: {string.Join(", ", files.Select(file => file.Name))}."
        );

    private static List<(FoundFile, PanelDatabase?)> Open(FoundFile file, ScratchSpace scratch)
    {
        Dictionary<string, PanelDatabase> databases = file.Kind switch
        {
            FileKind.Database => new() { [""] = scratch.OpenDatabase(file.Path) },
            FileKind.Dump => SqlDump.Load(file.Path, scratch),
            _ => throw new InvalidDataException(
                FileKinds.Of(FileKinds.HeadOf(file.Path)).Refusal is { Length: > 0 } refusal ? refusal : "It is no database or SQL dump."
            ),
        };
        List<(FoundFile, PanelDatabase?)> panels = [];
        foreach ((string name, PanelDatabase database) in databases.Where(entry => PanelOf(entry.Value) is not null))
        {
            panels.Add((databases.Count > 1 ? file with { Name = $"{file.Name} {name}".Trim() } : file, database));
        }

        return panels.Count > 0 || file.Rank != FoundFile.Chosen
            ? panels
            : throw new InvalidDataException(
                $"It is {(file.Kind == FileKind.Dump ? "an SQL dump" : "a database")} without the data of "
                    + "Marzban, PasarGuard, 3x-ui or Remnawave."
                    + (file.Kind == FileKind.Dump ? "" : " If it has a -wal file, put that beside it.")
            );
    }
}
