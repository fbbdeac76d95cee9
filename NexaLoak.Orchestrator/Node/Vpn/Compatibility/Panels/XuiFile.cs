using System.Text.Json;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Compatibility.Panels.Files;
using NexaLoak.Orchestrator.Features.Users.Transfer;

namespace NexaLoak.Orchestrator.Compatibility.Panels;

/// <summary>Finds the clients of 3x-ui, and their inbounds. The clients with one email are one user.</summary>
internal static class XuiFile
{
    private const int MaxClients = 2_000_000;
    private const int MaxInboundsPerUser = 256;
    private const int MaxExportBytes = 32 << 20;

    /// <summary>Reads the users of a database.</summary>
    public static IEnumerable<PanelUser> ReadDatabase(PanelDatabase database, string scratchFile, long nowUnixMs)
    {
        // Since version 3 the panel serves the clients of these tables. The inbounds' settings have only a copy, which may be outdated.
        bool hasTables = database.Has("client_inbounds") && database.Rows("clients").Any();
        Prepare(database, scratchFile, copiesClients: !hasTables);
        IEnumerable<PanelUser> copied = database
            .Query("SELECT name FROM nexaloak_clients GROUP BY name ORDER BY min(rowid)")
            .Select(row => row.Exact("name"))
            .Select(name => Read(name, () => CopiedEntries(database, name)));
        return hasTables ? database.Rows("clients").Select(row => Read(row.Exact("email"), () => Entries(database, row))).Concat(copied) : copied;

        PanelUser Read(string name, Func<IEnumerable<XuiEntry>> find) => PanelUser.Read(name, user =>
        {
            XuiEntry[] entries = [.. find().Take(MaxInboundsPerUser)];
            XuiUser.Read(user, entries, database.Row("client_traffics", "email", name), nowUnixMs);
            JsonElement details = database.Row("clients", "email", name);
            user.SetHardwareLimit(details.Amount("limit_hwid"));
            user.SetGroups(details.Exact("group_name"), entries[0].Client.Exact("group"));
        });
    }

    /// <summary>Reads an item of the client export, which has neither usage nor the inbounds' settings.</summary>
    public static PanelUser ReadClient(JsonElement row, long nowUnixMs) => PanelUser.Read(row.Field("client").Exact("email"), user =>
    {
        JsonElement client = row.Field("client");
        var entry = new XuiEntry(client, default, client.Exact("id"), client.Keyword("flow"), IsAttached: row.List("inboundIds").Length > 0);
        XuiUser.Read(user, [entry], traffic: default, nowUnixMs);
        user.SetHardwareLimit(row.Amount("limitHwid"));
        user.SetGroups(client.Exact("group"));
        user.Omitted = [ImportSetting.Named("usage")];
    });

    /// <summary>Loads exported inbounds, or a response that lists them, into a database of the panel's form.</summary>
    public static PanelDatabase LoadInbounds(string file, ScratchSpace scratch)
    {
        if (new FileInfo(file).Length > MaxExportBytes)
        {
            throw new InvalidDataException($"An export of inbounds may have at most {MaxExportBytes >> 20} MiB. Import the database instead.");
        }

        using TextReader text = TextFile.Open(file);
        JsonElement root = JsonElement.Parse(text.ReadToEnd(), new JsonDocumentOptions { AllowTrailingCommas = true, CommentHandling = JsonCommentHandling.Skip });
        root = root.Field("obj") is { ValueKind: JsonValueKind.Array or JsonValueKind.Object } content ? content : root;
        string[] fields = ["remark", "settings", "streamSettings", "disableFlow", "tag", "port", "listen", .. XuiUser.InboundFields];
        string[] counters = ["email", "enable", "up", "down", "expiryTime", "lastOnline"];
        PanelDatabase database = scratch.CreateDatabase();
        database.Create("inbounds", ["id", .. fields.Select(JsonNamingPolicy.SnakeCaseLower.ConvertName)]);
        database.Create("client_traffics", [.. counters.Select(JsonNamingPolicy.SnakeCaseLower.ConvertName)]);
        JsonElement[] inbounds = root.ValueKind == JsonValueKind.Array ? [.. root.EnumerateArray()] : [root];
        foreach ((int index, JsonElement inbound) in inbounds.Index())
        {
            if (!inbound.Has("protocol") || !inbound.Has("settings"))
            {
                throw new InvalidDataException("It is JSON of an unknown kind: it has neither users nor inbounds of 3x-ui.");
            }

            string id = inbound.Exact("id") is { Length: > 0 } own ? own : $"{index + 1}";
            scratch.Insert(database, "inbounds", [id, .. fields.Select(field => inbound.Exact(field))]);
            foreach (JsonElement traffic in inbound.List("clientStats"))
            {
                scratch.Insert(database, "client_traffics", [.. counters.Select(field => traffic.Exact(field))]);
            }
        }

        return database;
    }

    private static IEnumerable<XuiEntry> Entries(PanelDatabase database, JsonElement client) =>
        (
            from link in database.Rows("client_inbounds", "client_id", client.Exact("id")).Reverse()
            from inbound in database.Query("SELECT settings FROM nexaloak_inbounds WHERE id = ?", link.Exact("inbound_id"))
            select new XuiEntry(client, inbound.Nested("settings"), client.Exact("uuid"), link.Keyword("flow_override"))
        ).DefaultIfEmpty(new XuiEntry(client, default, client.Exact("uuid"), "", IsAttached: false));

    private static IEnumerable<XuiEntry> CopiedEntries(PanelDatabase database, string name) =>
        from row in database.Query("SELECT client, settings FROM nexaloak_clients JOIN nexaloak_inbounds ON id = inbound WHERE name = ?", name)
        let client = row.Nested("client")
        select new XuiEntry(client, row.Nested("settings"), client.Exact("id"), client.Keyword("flow"));

    // Summarizes the inbounds, and copies clients from their JSON to a table, so that they can be grouped without holding them in memory.
    private static void Prepare(PanelDatabase database, string scratchFile, bool copiesClients)
    {
        database.Execute("CREATE TABLE nexaloak_clients (name TEXT, inbound TEXT, client TEXT)");
        database.Execute("CREATE TABLE nexaloak_inbounds (id TEXT PRIMARY KEY, settings TEXT)");
        int total = 0;
        foreach (JsonElement inbound in database.Rows("inbounds"))
        {
            string id = inbound.Exact("id");
            using (FileStream scratch = File.Create(scratchFile))
            {
                database.CopyCell(scratch, "SELECT coalesce(settings, '') || ' {}' FROM inbounds WHERE id = ?", id);
            }

            var list = new JsonUserList(scratchFile);
            int count = 0;
            foreach (JsonElement client in list.Read())
            {
                count = ++total <= MaxClients ? count + 1 : throw new InvalidDataException($"It has more than {MaxClients} clients.");
                if (copiesClients)
                {
                    string name = client.Exact("email") is { Length: > 0 } email ? email : $"inbound-{id}-{count}";
                    database.Execute("INSERT INTO nexaloak_clients VALUES (?, ?, ?)", name, id, client.GetRawText());
                }
            }

            // An old Shadowsocks inbound has one password instead of clients.
            if (!list.HasList && inbound.Keyword("protocol") == "shadowsocks" && list.Fields.TryGetValue("password", out string? password))
            {
                string client = new JsonObject { ["password"] = password, ["comment"] = inbound.Exact("remark") }.ToJsonString();
                database.Execute("INSERT INTO nexaloak_clients VALUES (?, ?, ?)", $"inbound-{id}-{++count}", id, client);
            }

            var summary = new JsonObject
            {
                ["clients"] = count,
                ["hasOneKey"] = !list.HasList,
                ["tag"] = XuiInbounds.TagOf(inbound),
                ["method"] = list.Fields.GetValueOrDefault("method"),
                ["allowsVision"] = PanelInbound.CarriesVision(inbound.Nested("streamSettings")),
                ["disableFlow"] = inbound.Exact("disableFlow"),
            };
            foreach (string field in XuiUser.InboundFields)
            {
                summary[field] = inbound.Exact(field);
            }

            database.Execute("INSERT INTO nexaloak_inbounds VALUES (?, ?)", id, summary.ToJsonString());
        }

        database.Execute("CREATE INDEX nexaloak_names ON nexaloak_clients (name)");
    }
}
