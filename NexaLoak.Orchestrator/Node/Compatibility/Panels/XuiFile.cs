using System.Text.Json;
using System.Text.Json.Nodes;

namespace NexaLoak.Orchestrator.Compatibility.Panels;

/// <summary>Finds the clients in a database of 3x-ui. The clients with one email are one user.</summary>
internal static class XuiFile
{
    private const int MaxClients = 2_000_000;
    private const int MaxInboundsPerUser = 256;

    /// <summary>Copies the clients from the inbounds' JSON to a table, so that they can be grouped without holding them in memory.</summary>
    public static void Prepare(PanelDatabase database, string scratchFile)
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
                string name = client.Exact("email") is { Length: > 0 } email ? email : $"inbound-{id}-{count}";
                database.Execute("INSERT INTO nexaloak_clients VALUES (?, ?, ?)", name, id, client.GetRawText());
            }

            // An old Shadowsocks inbound has one password instead of clients.
            if (!list.HasList && inbound.Keyword("protocol") == "shadowsocks" && list.Fields.TryGetValue("password", out string? password))
            {
                string client = new JsonObject { ["password"] = password, ["comment"] = inbound.Exact("remark") }.ToJsonString();
                database.Execute("INSERT INTO nexaloak_clients VALUES (?, ?, ?)", $"inbound-{id}-{++count}", id, client);
            }

            var summary = new JsonObject { ["clients"] = count, ["method"] = list.Fields.GetValueOrDefault("method") };
            foreach (string field in XuiUser.InboundFields)
            {
                summary[field] = inbound.Exact(field);
            }

            database.Execute("INSERT INTO nexaloak_inbounds VALUES (?, ?)", id, summary.ToJsonString());
        }

        database.Execute("CREATE INDEX nexaloak_names ON nexaloak_clients (name)");
    }

    /// <summary>The users of a prepared database.</summary>
    public static IEnumerable<PanelUser> Read(PanelDatabase database, long nowUnixMs) =>
        database.Query("SELECT name FROM nexaloak_clients GROUP BY name ORDER BY min(rowid)").Select(row => row.Exact("name")).Select(name => PanelUser.Read(name, user =>
        {
            const string Sql = "SELECT client, settings FROM nexaloak_clients JOIN nexaloak_inbounds ON id = inbound WHERE name = ?";
            (JsonElement, JsonElement)[] entries = [.. database.Query(Sql, name).Take(MaxInboundsPerUser).Select(row => (row.Nested("client"), row.Nested("settings")))];
            XuiUser.Read(user, entries, database.Rows("client_traffics", "email", name).FirstOrDefault(), nowUnixMs);
            JsonElement details = database.Rows("clients", "email", name).FirstOrDefault();
            user.SetHardwareLimit(details.Amount("limit_hwid"));
            user.SetGroups(details.Exact("group_name"), entries[0].Item1.Exact("group"));
        }));
}
