using System.Globalization;
using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.Unicode;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Orchestrator.Fleet.Users;

namespace NexaLoak.Orchestrator.Compatibility.Panels;

/// <summary>A file of users. Opening it checks all of it, so that a damaged file imports nobody.</summary>
internal sealed class PanelFile : IDisposable
{
    private const int MaxUsers = 2 * UserCommands.MostUsers;
    private const int MaxKeys = 32;

    private PanelDatabase? _database;

    /// <summary>Opens a private copy, which may be modified, in a directory that has room for scratch files.</summary>
    /// <exception cref="OperatorException">It is damaged, or of no known kind.</exception>
    public PanelFile(string file, long nowUnixMs)
    {
        try
        {
            Span<byte> header = stackalloc byte[20];
            using (FileStream stream = File.OpenRead(file))
            {
                header = header[..stream.Read(header)];
            }

            bool isDatabase = header.StartsWith("SQLite format 3\0"u8);
            MayLackLog = isDatabase && header[^1] == 2 && !File.Exists($"{file}-wal");
            Users = isDatabase ? OpenDatabase(file, nowUnixMs) : OpenJson(file, nowUnixMs);
        }
        catch (Exception error) when (error is JsonException or InvalidDataException or InvalidOperationException)
        {
            Dispose();
            string cause = error is JsonException json ? $"Line {json.LineNumber + 1} is not valid JSON, or the file is cut off." : FleetRules.ToText(error.Message);
            throw OperatorException.Invalid(
                $"The file cannot be imported. {cause} Use the database of Marzban or PasarGuard (db.sqlite3) or of 3x-ui (x-ui.db), "
                + "the /api/users response of Marzban, PasarGuard or Remnawave, or the JSON of 'nexaloak users export'.");
        }
    }

    /// <summary>The users, read on demand.</summary>
    public IEnumerable<PanelUser> Users { get; }

    /// <summary>The number of users.</summary>
    public int Count { get; private set; }

    /// <summary>The number of users on all pages of a response; 0 if it is not stated.</summary>
    public long StatedCount { get; private set; }

    /// <summary>Whether it is a database in write-ahead mode that came without its log.</summary>
    public bool MayLackLog { get; }

    /// <summary>The keys that sign subscription URLs, by the name of their secret.</summary>
    public Dictionary<string, string> Keys { get; } = [];

    /// <inheritdoc/>
    public void Dispose() => _database?.Dispose();

    private static int CountOf<T>(IEnumerable<T> users) => users.Take(MaxUsers + 1).Count() is <= MaxUsers and var count
        ? count
        : throw new InvalidDataException($"It has more than {MaxUsers} entries, and a fleet has at most {UserCommands.MostUsers} users.");

    private static JsonElement Checked(JsonElement row) =>
        !Utf8.IsValid(JsonMarshal.GetRawUtf8Value(row)) ? throw new InvalidDataException("It is not valid UTF-8. Save it as UTF-8.")
        : row.Field("service_ids").ValueKind == JsonValueKind.Array ? throw new InvalidDataException("Marzneshin is not supported.")
        : row.Exact("username").Length + row.Exact("name").Length == 0 && row.Field("username").ValueKind == JsonValueKind.Undefined
            ? throw new InvalidDataException("An entry has no username.")
        : row;

    private IEnumerable<PanelUser> OpenJson(string file, long nowUnixMs)
    {
        var list = new JsonUserList(file);
        list.CheckEnd();
        Count = CountOf(list.Read().Select(Checked));
        if (!list.HasList)
        {
            throw new InvalidDataException("It has no list of users.");
        }

        StatedCount = long.TryParse(list.Fields.GetValueOrDefault("total"), NumberStyles.Float, CultureInfo.InvariantCulture, out long total) ? total : 0;
        foreach ((string name, string key) in list.Fields.Where(IsKey))
        {
            Keys[name] = Keys.Count < MaxKeys ? key : throw new InvalidDataException($"It has more than {MaxKeys} signing keys.");
        }

        bool isExport = list.Fields.GetValueOrDefault("format") == ExportFile.Format;
        return new JsonUserList(file).Read().Select(row =>
            isExport ? ExportFile.Read(row)
            : row.TryGetProperty("vlessUuid", out _) ? RemnawaveFile.Read(row, nowUnixMs)
            : MarzbanFile.ReadResponse(row, nowUnixMs));

        // A file must not choose which secret it sets.
        static bool IsKey(KeyValuePair<string, string> field) =>
            field.Key == SecretNames.Marzban || field.Key == PanelTokens.SecretName(PanelTokens.KeyId(field.Value));
    }

    private IEnumerable<PanelUser> OpenDatabase(string file, long nowUnixMs)
    {
        _database = new PanelDatabase(file);
        IEnumerable<PanelUser> users;
        if (_database.Has("users") && (_database.Has("jwt") || _database.Has("proxies")))
        {
            string key = _database.Rows("jwt").FirstOrDefault().Exact("secret_key");
            string keyId = key.Length > 0 ? PanelTokens.KeyId(key) : "";
            if (key.Length > 0)
            {
                Keys[PanelTokens.SecretName(keyId)] = key;
            }

            users = MarzbanFile.ReadDatabase(_database, keyId, nowUnixMs);
        }
        else if (_database.Has("inbounds"))
        {
            XuiFile.Prepare(_database, $"{file}.json");
            users = XuiFile.Read(_database, nowUnixMs);
        }
        else
        {
            throw new InvalidDataException("The database has no panel's tables. If it has a -wal file, put that beside it.");
        }

        Count = CountOf(users);
        return users;
    }
}
