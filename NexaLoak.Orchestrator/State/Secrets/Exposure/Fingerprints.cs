using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;
using Google.Protobuf;

namespace NexaLoak.Orchestrator.Fleet.Secrets.Exposure;

/// <summary>Identifies credentials without revealing them. The results are replicated, so a change needs a new command kind.</summary>
internal static partial class Fingerprints
{
    public static ulong Of(string value) => BitConverter.ToUInt64(SHA256.HashData(Encoding.UTF8.GetBytes(value.Trim())));

    /// <summary>A sorted set.</summary>
    public static ByteString Pack(IEnumerable<ulong> all) => ByteString.CopyFrom(MemoryMarshal.AsBytes<ulong>([.. all.Distinct().Order()]));

    public static ulong[] Unpack(ByteString set) => MemoryMarshal.Cast<byte, ulong>(set.Span).ToArray();

    public static bool Contains(ByteString set, ulong one) => MemoryMarshal.Cast<byte, ulong>(set.Span).BinarySearch(one) >= 0;

    /// <summary>The texts of the named fields at any depth of a JSON config, without placeholders and PEM boundaries.</summary>
    public static IEnumerable<string> FieldsOf(string config, params string[] names) =>
        JsonToken()
            .Matches(config)
            .Where(token => names.Contains(token.Groups["name"].Value, StringComparer.OrdinalIgnoreCase))
            .SelectMany(token => token.Groups["text"].Captures.Select(text => text.Value))
            .Where(text => text is not ("" or "none") && !text.Contains("${", StringComparison.Ordinal))
            .Where(text => !text.StartsWith("-----", StringComparison.Ordinal) || text.Contains(@"\n", StringComparison.Ordinal));

    // A field with one text or a list of them, or else a text or a comment to skip.
    [GeneratedRegex("""(?s)"(?<name>\w+)"\s*:\s*\[?(\s*"(?<text>([^"\\]|\\.)*)"(?!\s*:),?)+|"([^"\\]|\\.)*"?|(//|#)[^\n]*|/\*.*?(\*/|$)""")]
    private static partial Regex JsonToken();
}
