using System.Text;
using System.Text.RegularExpressions;

namespace NexaLoak.Orchestrator.Compatibility.Panels.Files;

/// <summary>Lists the regular files of a ustar, GNU or pax archive.</summary>
/// <remarks>System.Formats.Tar allocates the size that an extended header claims, so a small file could take gigabytes.</remarks>
internal static partial class TarReader
{
    private const int BlockBytes = 512;
    private const int MaxLongNameBytes = 8 * BlockBytes;
    private const int TypeOffset = 156;

    private static readonly Range NameField = ..100;
    private static readonly Range SizeField = 124..136;
    private static readonly Range MagicField = 257..263;
    private static readonly Range PrefixField = 345..500;

    /// <summary>Whether bytes begin with a tar header.</summary>
    public static bool IsHeader(ReadOnlySpan<byte> block) => block.Length >= BlockBytes && block[MagicField].StartsWith("ustar"u8);

    /// <summary>Each file's path and length, while the stream is at its content. Links and devices are left out.</summary>
    /// <exception cref="EndOfStreamException">The archive is damaged or cut off.</exception>
    public static IEnumerable<(string Name, long Length)> Files(Stream tar, int maxEntries)
    {
        byte[] header = new byte[BlockBytes];
        string? longName = null;
        for (int entries = 0; ; entries++)
        {
            tar.ReadExactly(header);
            if (!header.AsSpan().ContainsAnyExcept((byte)0))
            {
                yield break;
            }

            string size = TextOf(header[SizeField]).Trim();
            long length = IsHeader(header) && Octal().IsMatch(size) ? Convert.ToInt64(size, 8) : throw new EndOfStreamException();
            long next =
                entries < maxEntries
                    ? tar.Position + ((length + BlockBytes - 1) / BlockBytes * BlockBytes)
                    : throw ScratchSpace.TooMany(maxEntries, "files");
            char type = (char)header[TypeOffset];
            if (type is 'L' or 'x')
            {
                byte[] extension = new byte[Math.Min(length, MaxLongNameBytes)];
                tar.ReadExactly(extension);
                longName =
                    type == 'L' ? TextOf(extension)
                    : PaxPath().Match(TextOf(extension)) is { Success: true } path ? path.Groups[1].Value
                    : longName;
            }
            else
            {
                if (type is '0' or '\0')
                {
                    // GNU tar has other fields in the place of the prefix.
                    string prefix = header[MagicField] is [.., 0] ? TextOf(header[PrefixField]) : "";
                    yield return (longName ?? $"{prefix}/{TextOf(header[NameField])}", length);
                }

                longName = null;
            }

            tar.Position = next;
        }
    }

    private static string TextOf(byte[] field) => Encoding.UTF8.GetString(field).Split('\0')[0];

    [GeneratedRegex(@"\A[0-7]+\z")]
    private static partial Regex Octal();

    [GeneratedRegex("^[0-9]+ path=(.*)", RegexOptions.Multiline)]
    private static partial Regex PaxPath();
}
