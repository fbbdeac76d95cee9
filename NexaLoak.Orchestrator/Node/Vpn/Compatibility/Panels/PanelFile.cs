using System.Globalization;
using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.RegularExpressions;
using System.Text.Unicode;
using NexaLoak.Orchestrator.Compatibility.Panels.Files;
using NexaLoak.Orchestrator.Compatibility.Panels.Sheets;
using NexaLoak.Orchestrator.Features.Users.Transfer;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Orchestrator.Fleet.Users;

namespace NexaLoak.Orchestrator.Compatibility.Panels;

/// <summary>A file of users. Opening it checks all of it, so that a damaged file imports nobody.</summary>
internal sealed partial class PanelFile : IDisposable
{
    /// <summary>The name of the file with Marzban's inbounds.</summary>
    public const string MarzbanConfig = "xray_config.json";

    private const int MaxUsers = 2 * UserCommands.MostUsers;
    private const int MaxKeys = 32;

    private const string NoAccessInResponse =
        "The response does not say which inbounds a group or squad has, with which flow, or which admins are cut off. "
        + "To keep that too, import the database or a backup.";

    private readonly HashSet<ulong> _names = [];
    private readonly ScratchSpace _scratch;
    private readonly IEnumerable<string> _configs;

    /// <summary>Opens a private copy, which may be modified, in a directory that has room for scratch files.</summary>
    /// <exception cref="OperatorException">It is damaged, or of no known kind.</exception>
    public PanelFile(string file, long nowUnixMs)
    {
        _scratch = new ScratchSpace(file);
        try
        {
            (FoundFile found, PanelDatabase? database, List<FoundFile> others) = PanelSearch.Find(file, _scratch);
            _configs = others
                .Where(other => Path.GetFileName(other.Name) == MarzbanConfig && new FileInfo(other.Path).Length <= JsonUserList.MaxItemBytes)
                .Take(1).Select(config => File.ReadAllText(config.Path));
            if (found.Name.Length > 0)
            {
                Warnings.Add($"The users are from {found.Name}.");
            }

            Users = database is not null ? OpenDatabase(database, nowUnixMs)
                : found.Kind == FileKind.Json ? OpenJson(found.Path, nowUnixMs)
                : Counted(SheetFile.Read(found.Path, Warnings, nowUnixMs));
            Users = Users.Select(Links.AddTo);
        }
        catch (Exception error) when (error is JsonException or InvalidDataException or InvalidOperationException or FormatException)
        {
            Dispose();
            string cause = error is JsonException json ? $"Line {json.LineNumber + 1} is not valid JSON, or the file is cut off." : FleetRules.ToText(error.Message);
            throw OperatorException.Invalid(
                $"The file cannot be imported. {cause} The import reads a panel's database (db.sqlite3, x-ui.db), backup, SQL dump, "
                + "export or /api/users response, a CSV table, and the files of 'nexaloak users export'.");
        }
        catch
        {
            Dispose();
            throw;
        }
    }

    /// <summary>The users, read on demand.</summary>
    public IEnumerable<PanelUser> Users { get; }

    /// <summary>The number of users.</summary>
    public int Count { get; private set; }

    /// <summary>Says that the file is only a part of a response; <c>null</c> if nothing shows that.</summary>
    public string? MissingPages { get; private set; }

    /// <summary>The links of the panel's inbounds.</summary>
    public PanelLinks Links { get; private set; } = new([]);

    /// <summary>What the operator should know about the file as a whole.</summary>
    public List<string> Warnings { get; } = [];

    /// <summary>The keys that sign subscription URLs, by the name of their secret.</summary>
    public Dictionary<string, string> Keys { get; } = [];

    /// <inheritdoc/>
    public void Dispose() => _scratch.Dispose();

    private static int CountOf<T>(IEnumerable<T> users) => users.Take(MaxUsers + 1).Count() is <= MaxUsers and var count
        ? count
        : throw new InvalidDataException($"It has more than {MaxUsers} entries, and a fleet has at most {UserCommands.MostUsers} users.");

    private static bool IsXuiClient(JsonElement row) => row.Field("client").ValueKind == JsonValueKind.Object;

    // A key of an inbound comes before any key of the other kinds of JSON.
    [GeneratedRegex("""\A(?:(?!"(username|users|client|inbounds)")[\s\S])*?"(clientStats|protocol|settings)"\s*:""")]
    private static partial Regex InboundExport();

    private IEnumerable<PanelUser> Counted(IEnumerable<PanelUser> users)
    {
        Count = CountOf(users);
        return users;
    }

    private JsonElement Checked(JsonElement row, JsonUserList list)
    {
        if (!Utf8.IsValid(JsonMarshal.GetRawUtf8Value(row)))
        {
            throw new InvalidDataException(TextFile.NotUnicode);
        }

        // Reading a name fails for a malformed escape. That must happen now, before any user is imported.
        string[] names = [row.Exact("username"), row.Field("client").Exact("email"), row.Exact("name")];
        _names.Add(ImportSetting.Hash(string.Concat(names)));
        bool isNamed = names[^1].Length > 0 && (row.Has("uuid") || list.Fields.ContainsKey("format"));
        string? refusal =
            row.Has("service_ids") ? FileKinds.Unsupported("Marzneshin")
            : row.Has("usage_limit_GB") ? FileKinds.Unsupported("Hiddify")
            : !isNamed && !row.Has("username") && !IsXuiClient(row) ? "It is JSON of an unknown kind: an entry has no username."
            : null;
        string? warning =
            IsXuiClient(row) ? "A client export has no usage, so new users start with a full quota. To keep the usage, import x-ui.db."
            : row.Has("proxy_settings") || row.Has("vlessUuid") ? NoAccessInResponse
            : null;
        if (warning is not null && !Warnings.Contains(warning))
        {
            Warnings.Add(warning);
        }

        return refusal is null ? row : throw new InvalidDataException(refusal);
    }

    private IEnumerable<PanelUser> OpenJson(string file, long nowUnixMs)
    {
        string head = TextFile.Decode(FileKinds.HeadOf(file));
        if (EngineConfig().IsMatch(head))
        {
            throw new InvalidDataException("It is a config of Xray or V2Ray, which has no terms of users. To use its inbounds, run 'nexaloak vpn set'.");
        }

        if (InboundExport().IsMatch(head))
        {
            Warnings.Add("The file has only the clients of the exported inbounds. If the panel has other inbounds, import x-ui.db.");
            return OpenDatabase(XuiFile.LoadInbounds(file, _scratch), nowUnixMs);
        }

        var list = new JsonUserList(file);
        list.CheckEnd();
        Count = CountOf(list.Read().Select(row => Checked(row, list)));
        if (!list.HasList)
        {
            throw new InvalidDataException("It is JSON without a list of users.");
        }

        foreach ((string name, string key) in list.Fields.Where(IsKey))
        {
            Keys[name] = Keys.Count < MaxKeys ? key : throw new InvalidDataException($"It has more than {MaxKeys} signing keys.");
        }

        bool isExport = list.Fields.GetValueOrDefault("format") == ExportFile.Format;
        if (!isExport)
        {
            CheckPages(list.Fields);
        }

        return new JsonUserList(file).Read().Select(row =>
            isExport ? ExportFile.Read(row)
            : IsXuiClient(row) ? XuiFile.ReadClient(row, nowUnixMs)
            : row.Has("vlessUuid") ? RemnawaveFile.ReadResponse(row, nowUnixMs)
            : MarzbanFile.ReadResponse(row, nowUnixMs));

        // A file must not choose which secret it sets.
        static bool IsKey(KeyValuePair<string, string> field) =>
            field.Value.Length > 0 && (field.Key == SecretNames.Marzban || field.Key == PanelTokens.SecretName(PanelTokens.KeyId(field.Value)));
    }

    // A page that was appended twice must not pass for the missing one. With a cursor, the last page says whether more follow.
    private void CheckPages(Dictionary<string, string> fields)
    {
        bool hasTotal = long.TryParse(fields.GetValueOrDefault("total"), NumberStyles.Float, CultureInfo.InvariantCulture, out long total);
        bool hasMore = fields.GetValueOrDefault("hasMore") == bool.TrueString || fields.GetValueOrDefault("nextCursor") is [_, ..];
        MissingPages = total > _names.Count ? $"The file has only {_names.Count} of the panel's {total} users. Import the other pages too."
            : hasMore && !hasTotal ? $"The file has only {_names.Count} of the panel's users: more follow. Import the other pages too."
            : null;
        if (!hasTotal && !fields.ContainsKey("hasMore") && !fields.ContainsKey("nextCursor"))
        {
            Warnings.Add($"The file does not say how many users the panel has. If that is more than {Count}, import the others too.");
        }
    }

    [GeneratedRegex("""\A(?:(?!"username")[\s\S])*?"(in|out)bounds"\s*:\s*\[\s*\{""")]
    private static partial Regex EngineConfig();

    private IEnumerable<PanelUser> OpenDatabase(PanelDatabase database, long nowUnixMs)
    {
        if (database.MayLackLog)
        {
            Warnings.Add("The database came without a -wal file. If the panel has one, it holds the latest changes: copy both.");
        }

        Links = PanelLinks.In(database, _configs);
        switch (PanelSearch.PanelOf(database))
        {
            case PanelSearch.Remnawave:
                return Counted(RemnawaveFile.ReadDatabase(database, nowUnixMs));
            case PanelSearch.Xui:
                return Counted(XuiFile.ReadDatabase(database, _scratch.NewFile(), nowUnixMs));
            case PanelSearch.Marzban:
                string key = database.Rows("jwt").FirstOrDefault().Exact("secret_key");
                string keyId = key.Length > 0 ? PanelTokens.KeyId(key) : "";
                if (key.Length > 0)
                {
                    Keys[PanelTokens.SecretName(keyId)] = key;
                }

                return Counted(MarzbanFile.ReadDatabase(database, Links, keyId, nowUnixMs));
            case var other:
                throw new InvalidDataException(FileKinds.Unsupported(other!));
        }
    }
}
