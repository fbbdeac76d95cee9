using System.Formats.Tar;
using System.IO.Compression;
using System.Text;
using NUnit.Framework;
using static NexaLoak.Tests.Orchestrator.Compatibility.Panels.PanelSamples;

namespace NexaLoak.Tests.Orchestrator.Compatibility.Panels;

/// <summary>Backup archives, and files of other kinds.</summary>
[Parallelizable(ParallelScope.All)]
public sealed class PanelArchiveTests
{
    private static readonly byte[] Current = Utf8(MarzbanDump("current"));
    private static readonly byte[] Outdated = Utf8(MarzbanDump("outdated"));

    [Test]
    public void The_backup_scripts_copy_wins_over_the_data_directory(
        [Values(TarEntryFormat.Ustar, TarEntryFormat.Gnu, TarEntryFormat.Pax)] TarEntryFormat format
    )
    {
        string directory = $"{new string('a', 60)}/{new string('b', 60)}";
        byte[] tar = Tar(format, ("./marzban_data/old.sql", Outdated), ("./.env", Utf8("A=1")), ($"./{directory}/db_backup.sql", Current));

        (var users, List<string> warnings) = Open(Gzip(tar));

        Assert.That(users.Keys, Is.EqualTo(["current"]));
        Assert.That(warnings, Is.EqualTo([$"The users are from {directory}/db_backup.sql."]));
    }

    [Test]
    public void Nested_archives_are_searched_and_other_databases_are_left_out()
    {
        byte[] bot = Utf8("CREATE TABLE users (name TEXT);\nINSERT INTO users VALUES ('customer');");
        byte[] inner = Gzip(
            Tar(("bot.sql.gz", Gzip(bot)), ("dump.sql.gz", Gzip(Current)), ("data/old.sql", Outdated), ("a.json", Utf8("{}")))
        );

        Assert.That(Read(Zip(("backup.tar.gz", inner))).Keys, Is.EqualTo(["current"]));
        Assert.That(Read(Zip(("users.csv", Utf8("name\nanna")), ("readme.txt", Utf8("name\nben")))).Keys, Is.EqualTo(["anna"]));
        Assert.That(Read(Gzip(Utf8("name\nanna"))).Keys, Is.EqualTo(["anna"]));
    }

    [Test]
    public async Task A_database_is_read_with_its_log()
    {
        const string Script = """
            import os, sqlite3, sys
            db = sqlite3.connect(sys.argv[1], isolation_level=None)
            db.execute("pragma journal_mode = wal")
            db.executescript(sys.argv[2])
            os._exit(0)
            """;
        Prerequisites.Program("/usr/bin/python3");
        using var folder = new TempDirectory();
        string file = Path.Combine(folder.Path, "db");
        (await ProgramRun.RunCommandAsync(["/usr/bin/python3", "-c", Script, file, MarzbanDump("anna")])).Require();

        byte[] zip = Zip(
            ("x/db.sqlite3-wal", await File.ReadAllBytesAsync($"{file}-wal")),
            ("x/db.sqlite3", await File.ReadAllBytesAsync(file))
        );

        Assert.That(Read(zip).Keys, Is.EqualTo(["anna"]));
    }

    [Test]
    public void An_entrys_name_does_not_choose_where_it_is_written()
    {
        Assert.That(Read(Zip(("../dump.sql", Current))).Keys, Is.EqualTo(["current"]));
        Assert.That(Read(Tar(("../dump.sql", Current))).Keys, Is.EqualTo(["current"]));
    }

    [Test]
    public void An_outdated_database_never_stands_in_silently()
    {
        Assert.That(Refusal(Tar(("db_backup.sql", []), ("data/old.sql", Outdated))), Does.Contain("db_backup.sql. It is empty"));
        Assert.That(Refusal(Zip(("a/one.sql", Current), ("b/c/two.sql", Outdated))), Does.Contain("a/one.sql, b/c/two.sql"));
    }

    [Test]
    public void A_damaged_archive_is_refused()
    {
        byte[] tar = Tar(("db_backup.sql", Current), ("other", new byte[2_000]));
        byte[] changed = Zip(CompressionLevel.NoCompression, ("dump.sql", Current));
        changed[changed.AsSpan().IndexOf("current"u8)] = (byte)'C';

        foreach (byte[] archive in (byte[][])[Gzip(tar)[..^9], Gzip(Current)[..^4], tar[..^2_000], Zip(("a.sql", Current))[..^30], changed])
        {
            Assert.That(Refusal(archive), Does.Contain("damaged or cut off"));
        }
    }

    [Test]
    public void The_limits_hold()
    {
        byte[] nested = Enumerable.Range(0, 7).Aggregate(Current, (inner, _) => Gzip(inner));
        Assert.That(Refusal(nested), Does.Contain("more than 6 layers"));
        Assert.That(
            Refusal(Zip([.. Enumerable.Range(0, 1_001).Select(number => ($"{number}.sql", Current))])),
            Does.Contain("more than 1000")
        );
    }

    [Test]
    [Long]
    public void An_archive_that_expands_too_far_is_refused()
    {
        byte[] megabyte = Gzip(new byte[1 << 20]);
        Assert.That(Refusal([.. Enumerable.Repeat(megabyte, 300).SelectMany(part => part)]), Does.Contain("more than 256 MiB"));
    }

    [TestCase("", "empty")]
    [TestCase("PGDMP\u0001\u000f\0", "pg_restore")]
    [TestCase("\u00fd7zXZ\0", "xz")]
    [TestCase("Rar!\u001a\u0007", "RAR")]
    [TestCase("\u00d0\u00cf\u0011\u00e0", "CSV")]
    [TestCase("ab\0\0\0\u0001", "binary data")]
    [TestCase("<!DOCTYPE html>", "HTML")]
    [TestCase("vless://a@b:1", "list of links")]
    [TestCase("""{ "users": [{ "uuid": "x", "name": "anna", "usage_limit_GB": 50 }] }""", "Hiddify")]
    [TestCase("""{ "routing": { "rules": [{ "protocol": ["x"] }] }, "inbounds": [{ "settings": { "clients": [] } }] }""", "vpn set")]
    [TestCase("""[{ "name": "anna" }]""", "JSON of an unknown kind")]
    [TestCase("""{ "settings": {} }""", "JSON of an unknown kind")]
    [TestCase("CREATE TABLE orders (id INT);", "SQL dump without")]
    public void Any_other_kind_is_named(string bytes, string named) =>
        Assert.That(Refusal(Encoding.Latin1.GetBytes(bytes)), Does.Contain(named));

    [Test]
    public void A_workbook_is_named() =>
        Assert.That(Refusal(Zip(("[Content_Types].xml", Utf8("<a/>")))), Does.Contain("Save the sheet as CSV"));
}
