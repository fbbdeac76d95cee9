using NexaLoak.Orchestrator;
using NexaLoak.Orchestrator.Compatibility.Panels;
using NexaLoak.Orchestrator.Protos;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Compatibility.Panels;

/// <summary>The users of other panels.</summary>
[Parallelizable(ParallelScope.All)]
public sealed class PanelFileTests
{
    private const string Id = "3f0c7b4e-7e1c-4b0c-9d6e-0a4b5a0f9f11";
    private const long Now = 1_767_225_600_000;

    [Test]
    public void Marzbans_answer_is_read()
    {
        Content panel = Read($$"""
            { "users": [
                { "username": "anna", "status": "active", "expire": 1798761600, "data_limit": 1000, "used_traffic": 7, "data_limit_reset_strategy": "month", "created_at": "2026-01-01T00:00:00", "note": "a friend", "proxies": { "trojan": { "password": "x" }, "vless": { "id": "{{Id}}", "flow": "" } } },
                { "username": "dora", "status": "on_hold", "expire": null, "on_hold_expire_duration": 86400, "proxies": { "vless": { "id": "{{Id}}" } } },
                { "username": "bob", "status": "disabled", "expire": null, "data_limit": null, "proxies": { "vmess": { "id": "{{Id.ToUpperInvariant()}}" } } },
                { "username": "carl", "proxies": { "shadowsocks": { "password": "x", "method": "chacha20-ietf-poly1305" } } } ], "total": 3 }
            """);

        Assert.That(panel.Users[..3], Is.EqualTo([
            new UserRecord { Name = "anna", Id = Id, ExpiresUnixMs = 1_798_761_600_000, Note = "a friend", QuotaBytes = 1_000, UsedBytes = 7, ResetDays = 30, PanelToken = "*1767225600", TrojanPassword = "x", AddedUnixMs = Now, CountedFromUnixMs = Now, LinkSettings = "none" },
            new UserRecord { Name = "dora", Id = Id, HoldMs = 86_400_000, PanelToken = "*0" },
            new UserRecord { Name = "bob", Id = Id, IsOff = true, PanelToken = "*0" },
        ]));
        Assert.That(panel.Users[3].ShadowsocksPassword, Is.EqualTo("x"));
    }

    [TestCase("{}")]
    [TestCase("hello")]
    [TestCase("SQLite format 3")]
    public void Anything_else_is_refused(string text) => Assert.That(() => Read(text), Throws.TypeOf<OperatorException>().With.Message.Contains("x-ui.db"));

    /// <summary>Python's SQLite writes the database, with clients enough for several pages and chains of them.</summary>
    [TestCase(512, 1)]
    [TestCase(4_096, 300, Category = "Long")]
    [TestCase(65_536, 3)]
    public async Task The_database_of_3x_ui_is_read(int pageBytes, int inbounds)
    {
        const string Script = """
            import json, sqlite3, sys, uuid
            db = sqlite3.connect(sys.argv[1])
            db.execute("pragma page_size = " + sys.argv[2])
            db.execute("create table users (id integer primary key, username text)")
            db.execute("CREATE TABLE `inbounds` (`id` integer PRIMARY KEY AUTOINCREMENT,`user_id` integer,`up` integer,`remark` text,`enable` numeric,`listen` text,`port` integer,`protocol` text,`settings` text,`tag` text,CONSTRAINT `uni_inbounds_tag` UNIQUE (`tag`))")
            db.execute("CREATE TABLE `client_traffics` (`id` integer PRIMARY KEY AUTOINCREMENT,`email` text,`up` integer,`down` integer)")
            db.execute("insert into client_traffics (email, up, down) values ('Anna Ж 0-0', 1, 99999999999)")
            for i in range(int(sys.argv[3])):
                clients = [{"id": str(uuid.UUID(int=i * 100 + c + 1)), "email": f"Anna Ж {i}-{c}", "enable": c != 1, "expiryTime": -5 if c == 2 else 1798761600000, "totalGB": 5, "limitIp": 2, "reset": 30, "subId": f"s{i}-{c}", "comment": "x" * 50} for c in range(40)]
                db.execute("insert into inbounds (user_id, up, remark, enable, listen, port, protocol, settings, tag) values (1, 99999999999, 'r', 1, '', 443, 'vless', ?, ?)", (json.dumps({"clients": clients, "decryption": "none"}, ensure_ascii=False), f"t{i}"))
            db.commit()
            """;
        UserRecord[] users = (await WriteAndReadAsync(Script, $"{pageBytes}", $"{inbounds}")).Users;

        Assert.That(users, Has.Length.EqualTo(inbounds * 40));
        Assert.That(users[0], Is.EqualTo(new UserRecord
        {
            Name = "Anna Ж 0-0", Id = "00000000-0000-0000-0000-000000000001", CountedFromUnixMs = 1_798_761_600_000 - (13 * 30 * TimeSpan.MillisecondsPerDay), Note = new string('x', 50),
            Devices = 2, QuotaBytes = 5, UsedBytes = 100_000_000_000, ResetDays = 30, PanelToken = "s0-0", LinkSettings = "none",
        }));
        Assert.That((users[1].IsOff, users[2].ExpiresUnixMs, users[2].HoldMs), Is.EqualTo((true, 0L, 5L)));
    }

    [Test]
    public async Task Marzbans_database_is_read_with_the_key_that_signs_its_addresses()
    {
        const string Script = """
            import json, sqlite3, sys
            db = sqlite3.connect(sys.argv[1])
            db.execute("CREATE TABLE users (id INTEGER NOT NULL, username VARCHAR(34), status VARCHAR(8) NOT NULL, used_traffic BIGINT, data_limit BIGINT, expire INTEGER, sub_revoked_at DATETIME, created_at DATETIME, note VARCHAR(500), data_limit_reset_strategy VARCHAR(8) NOT NULL, on_hold_expire_duration BIGINT, PRIMARY KEY (id))")
            db.execute("CREATE TABLE proxies (id INTEGER NOT NULL, user_id INTEGER, type VARCHAR(11) NOT NULL, settings JSON NOT NULL, PRIMARY KEY (id), FOREIGN KEY(user_id) REFERENCES users (id))")
            db.execute("CREATE TABLE jwt (id INTEGER NOT NULL, secret_key VARCHAR(64) NOT NULL, PRIMARY KEY (id))")
            db.execute("create table user_usage_logs (user_id integer, reset_at datetime)")
            db.execute("insert into user_usage_logs values (7, '2025-12-31 00:00:00')")
            db.execute("insert into jwt (secret_key) values ('the key')")
            db.execute("insert into users values (7, 'anna', 'active', 5, 1000, 1798761600, '2026-02-01 00:00:00.000000', '2026-01-01 00:00:00.000000', 'a friend', 'week', null)")
            db.execute("insert into proxies values (1, 7, 'Trojan', ?)", (json.dumps({"password": "x", "flow": ""}),))
            db.execute("insert into proxies values (2, 7, 'VLESS', ?)", (json.dumps({"id": sys.argv[2], "flow": ""}),))
            db.commit()
            """;

        Content panel = await WriteAndReadAsync(Script, Id);

        Assert.That(panel.Users.Single(), Is.EqualTo(new UserRecord
        {
            Name = "anna", Id = Id, ExpiresUnixMs = 1_798_761_600_000, Note = "a friend", QuotaBytes = 1_000, UsedBytes = 5, ResetDays = 7, PanelToken = $"*1769904000,,{PanelTokens.KeyId("the key")}",
            TrojanPassword = "x", AddedUnixMs = Now, CountedFromUnixMs = Now - 86_400_000, LinkSettings = "none",
        }));
        Assert.That(panel.Key, Is.EqualTo("the key"));
    }

    [Test]
    public async Task The_write_ahead_log_and_the_terms_of_inbounds_are_read()
    {
        const string Script = """
            import json, os, sqlite3, sys
            db = sqlite3.connect(sys.argv[1], isolation_level=None)
            db.execute("pragma journal_mode = wal")
            db.execute("create table inbounds (id integer, protocol, enable, expiry_time, total, traffic_reset, settings)")
            clients = json.dumps({"clients": [{"email": "anna", "password": "secret"}]})
            db.execute("insert into inbounds values (1, 'trojan', 0, 2000000000000, 50, 'monthly', ?)", (clients,))
            os._exit(0)
            """;
        UserRecord user = (await WriteAndReadAsync(Script)).Users.Single();
        Assert.That((user.TrojanPassword, user.IsOff, user.ExpiresUnixMs, user.QuotaBytes, user.ResetDayOfMonth), Is.EqualTo(("secret", true, 2_000_000_000_000, 50UL, 1U)));
    }

    private static async Task<Content> WriteAndReadAsync(string script, params string[] arguments)
    {
        Prerequisites.Program("/usr/bin/python3");

        using var folder = new TempDirectory();
        string file = Path.Combine(folder.Path, "panel.db");
        ProgramResult result = await ProgramRun.RunCommandAsync(["/usr/bin/python3", "-c", script, file, .. arguments]);
        result.Require();
        return Open(file);
    }

    private static Content Read(string text)
    {
        using var folder = new TempDirectory();
        string file = Path.Combine(folder.Path, "users.json");
        File.WriteAllText(file, text);
        return Open(file);
    }

    private static Content Open(string file)
    {
        using var panel = new PanelFile(file, Now);
        PanelUser[] users = [.. panel.Users];
        Assert.That(users.Select(user => user.Error), Is.All.Null);
        return new Content([.. users.Select(user => user.Record)], panel.Keys.Values.SingleOrDefault());
    }

    private sealed record Content(UserRecord[] Users, string? Key);
}
