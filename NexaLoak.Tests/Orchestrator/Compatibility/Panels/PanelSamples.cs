using System.Formats.Tar;
using System.IO.Compression;
using System.Text;
using NexaLoak.Orchestrator;
using NexaLoak.Orchestrator.Compatibility.Panels;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Compatibility.Panels;

/// <summary>Builds files for an import, and reads them.</summary>
internal static class PanelSamples
{
    /// <summary>1 January 2026.</summary>
    public const long Now = 1_767_225_600_000;

    public static string Id(int number) => new Guid(number, 0, 0, new byte[8]).ToString();

    public static byte[] Utf8(string text) => Encoding.UTF8.GetBytes(text);

    /// <summary>SQLite's dump of a Marzban with one user.</summary>
    public static string MarzbanDump(string name) =>
        $$"""
            PRAGMA foreign_keys=OFF;
            BEGIN TRANSACTION;
            CREATE TABLE users (id INTEGER NOT NULL, username VARCHAR(34), PRIMARY KEY (id));
            INSERT INTO users VALUES(1,'{{name}}');
            CREATE TABLE proxies (id INTEGER, user_id INTEGER, type VARCHAR(11), settings JSON);
            INSERT INTO proxies VALUES(1,1,'VLESS','{"id": "{{Id(1)}}"}');
            COMMIT;
            """;

    public static Dictionary<string, PanelUser> Read(string text) => Read(Utf8(text));

    public static Dictionary<string, PanelUser> Read(byte[] content) => Open(content).Users;

    public static (Dictionary<string, PanelUser> Users, List<string> Warnings) Open(byte[] content)
    {
        using var folder = new TempDirectory();
        string file = Path.Combine(Directory.CreateDirectory(Path.Combine(folder.Path, "scratch")).FullName, "upload");
        File.WriteAllBytes(file, content);
        using var panel = new PanelFile(file, Now);
        PanelUser[] users = [.. panel.Users];
        Assert.That(users, Has.Length.EqualTo(panel.Count));
        Assert.That(Directory.GetFiles(folder.Path, "*", SearchOption.AllDirectories), Is.All.StartsWith(file));
        return (users.DistinctBy(user => user.Record.Name).ToDictionary(user => user.Record.Name), panel.Warnings);
    }

    public static string Refusal(string text) => Refusal(Utf8(text));

    public static string Refusal(byte[] content) => Assert.Throws<OperatorException>(() => Open(content))!.Message;

    public static byte[] Gzip(byte[] content)
    {
        using var packed = new MemoryStream();
        using (var gzip = new GZipStream(packed, CompressionLevel.Optimal))
        {
            gzip.Write(content);
        }

        return packed.ToArray();
    }

    public static byte[] Zip(CompressionLevel level, params (string Name, byte[] Content)[] files)
    {
        using var packed = new MemoryStream();
        using (var zip = new ZipArchive(packed, ZipArchiveMode.Create))
        {
            foreach ((string name, byte[] content) in files)
            {
                using Stream entry = zip.CreateEntry(name, level).Open();
                entry.Write(content);
            }
        }

        return packed.ToArray();
    }

    public static byte[] Zip(params (string Name, byte[] Content)[] files) => Zip(CompressionLevel.Fastest, files);

    public static byte[] Tar(TarEntryFormat format, params (string Name, byte[] Content)[] files)
    {
        using var packed = new MemoryStream();
        using (var tar = new TarWriter(packed, format))
        {
            tar.WriteEntry(new UstarTarEntry(TarEntryType.SymbolicLink, "db_backup.sqlite") { LinkName = "../upload" });
            foreach ((string name, byte[] content) in files)
            {
                TarEntry entry = format switch
                {
                    TarEntryFormat.Gnu => new GnuTarEntry(TarEntryType.RegularFile, name),
                    TarEntryFormat.Pax => new PaxTarEntry(TarEntryType.RegularFile, name),
                    _ => new UstarTarEntry(TarEntryType.RegularFile, name),
                };
                entry.DataStream = new MemoryStream(content);
                tar.WriteEntry(entry);
            }
        }

        return packed.ToArray();
    }

    public static byte[] Tar(params (string Name, byte[] Content)[] files) => Tar(TarEntryFormat.Gnu, files);
}
