using System.Text;
using System.Text.RegularExpressions;

namespace NexaLoak.Orchestrator.Compatibility.Panels.Files;

/// <summary>Recognizes a file by its first bytes. Its name is not known, and would not be reliable.</summary>
internal static partial class FileKinds
{
    /// <summary>How many bytes decide.</summary>
    public const int HeadBytes = 16 << 10;

    /// <summary>The refusal of a spreadsheet's own format.</summary>
    public const string Workbook = "It is a workbook or an office document. Save the sheet as CSV UTF-8.";

    /// <summary>The remedy for an incomplete file.</summary>
    public const string CopyAgain = "Copy it again. If it came in parts, join them in order with 'cat'.";

    private const string Unpack = "Unpack it, and import the file inside.";

    private static readonly (string Magic, FileKind Kind, string Refusal)[] Signatures =
    [
        ("SQLite format 3\0", FileKind.Database, ""),
        ("\u001f\u008b", FileKind.Gzip, ""),
        ("PK\u0003\u0004", FileKind.Zip, ""),
        ("PK\u0005\u0006", FileKind.Zip, ""),
        ("7\u007f\u0006", FileKind.Log, "It is the -wal file of an SQLite database. Import the database, with this file beside it."),
        (
            "PGDMP",
            FileKind.CustomDump,
            "It is a PostgreSQL dump in the custom or tar format. Convert it with 'pg_restore -f dump.sql FILE'."
        ),
        ("PK\u0007\b", FileKind.Other, "It is a part of a split zip archive. Join the parts with 'zip -s 0 FILE.zip --out whole.zip'."),
        ("\u00fd7zXZ", FileKind.Other, $"It is compressed with xz. {Unpack}"),
        ("BZh", FileKind.Other, $"It is compressed with bzip2. {Unpack}"),
        ("(\u00b5/\u00fd", FileKind.Other, $"It is compressed with zstd. {Unpack}"),
        ("7z\u00bc\u00af", FileKind.Other, $"It is a 7z archive. {Unpack}"),
        ("Rar!", FileKind.Other, $"It is a RAR archive. {Unpack}"),
        ("\u00d0\u00cf\u0011\u00e0", FileKind.Other, Workbook),
        ("%PDF", FileKind.Other, "It is a PDF document."),
        ("\u0089PNG", FileKind.Other, "It is a PNG image."),
        ("\u00ff\u00d8\u00ff", FileKind.Other, "It is a JPEG image."),
    ];

    /// <summary>The refusal of another panel's file.</summary>
    public static string Unsupported(string panel) =>
        $"It is from {panel}, which is not supported. Put its users in a CSV table with the columns name, uuid, expires and quota.";

    /// <summary>The first bytes of a file.</summary>
    public static byte[] HeadOf(string file)
    {
        using FileStream content = File.OpenRead(file);
        byte[] head = new byte[HeadBytes];
        return head[..content.ReadAtLeast(head, head.Length, throwOnEndOfStream: false)];
    }

    /// <summary>The kind, and what to tell the operator if no users can be read from that kind.</summary>
    public static (FileKind Kind, string Refusal) Of(ReadOnlySpan<byte> head)
    {
        string bytes = Encoding.Latin1.GetString(head);
        if (Array.Find(Signatures, known => bytes.StartsWith(known.Magic, StringComparison.Ordinal)) is (not null, var kind, var refusal))
        {
            return (kind, refusal);
        }

        string text = TextFile.Decode(head).TrimStart();
        return TarReader.IsHeader(head) ? (FileKind.Tar, "")
            : text.Length == 0 ? (FileKind.Other, "It is empty.")
            : SqlStart().IsMatch(text) && SqlStatement().IsMatch(text) ? (FileKind.Dump, "")
            : text.Contains('\0', StringComparison.Ordinal)
                ? (
                    FileKind.Other,
                    "It is binary data of an unknown kind. If it is encrypted, decrypt it. If it is a part, join all parts with 'cat'."
                )
            : text is ['{' or '[', ..] or ['/', '/' or '*', ..] ? (FileKind.Json, "")
            : text[0] == '<'
                ? (FileKind.Other, "It is HTML or XML, such as a login page. Download the file again, or save the sheet as CSV.")
            : Link().IsMatch(text) ? (FileKind.Other, "It is a list of links, which have no terms. Put the names and UUIDs in a CSV table.")
            : (FileKind.Table, "");
    }

    [GeneratedRegex(
        @"\A(--|/\*|#|\\|(mysqldump|mariadb-dump|pg_dump): |(CREATE|DROP|INSERT|SET|USE|LOCK|COPY|PRAGMA|BEGIN|START|ATTACH)[ ;])",
        RegexOptions.IgnoreCase
    )]
    private static partial Regex SqlStart();

    [GeneratedRegex(
        @"^(CREATE TABLE|INSERT INTO|COPY \S+ \(|SET \w+ ?=|PRAGMA |/\*M?![0-9])",
        RegexOptions.IgnoreCase | RegexOptions.Multiline
    )]
    private static partial Regex SqlStatement();

    [GeneratedRegex(@"\A[a-z0-9]+://")]
    private static partial Regex Link();
}
