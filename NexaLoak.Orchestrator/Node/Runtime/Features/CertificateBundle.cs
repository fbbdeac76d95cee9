using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;

namespace NexaLoak.Orchestrator.Features;

/// <summary>
/// The format of the secret <c>domain-tls</c>: one or more PEM chains, each followed by its private key. A secret's size is limited, so
/// the line <c>Repeat N</c> may stand for the Nth certificate of the text, counted from 0.
/// </summary>
internal static partial class CertificateBundle
{
    /// <summary>Each chain with its key. A text that is not a sequence of several is returned as it is.</summary>
    public static string[] Split(string text)
    {
        List<string> entries = [];
        List<string> written = [];
        List<string> chain = [];
        foreach (Match block in Block().Matches(text))
        {
            if (block.Groups["repeat"] is { Success: true } repeat)
            {
                chain.AddRange(written.Skip(int.Parse(repeat.Value, CultureInfo.InvariantCulture)).Take(1));
            }
            else if (!IsKey(block))
            {
                written.Add(block.Value);
                chain.Add(block.Value);
            }
            else if (chain.Count == 0)
            {
                return [text];
            }
            else
            {
                entries.Add($"{string.Join('\n', chain)}\n{block.Value}\n");
                chain.Clear();
            }
        }

        return entries.Count > 1 && chain.Count == 0 ? [.. entries]
            : text.Length == 0 ? []
            : [text];
    }

    /// <summary>The inverse of <see cref="Split"/>. Within an entry, the key may be anywhere.</summary>
    public static string Join(IReadOnlyList<string> entries)
    {
        if (entries is [var only])
        {
            return only;
        }

        var text = new StringBuilder();
        List<string> written = [];
        foreach (MatchCollection blocks in entries.Where(entry => CountKeys(entry) > 0).Select(entry => Block().Matches(entry)))
        {
            foreach (string certificate in blocks.Where(block => block.Groups["certificate"].Success).Select(block => block.Value))
            {
                int earlier = written.IndexOf(certificate);
                text.Append(earlier < 0 ? certificate : string.Create(CultureInfo.InvariantCulture, $"Repeat {earlier}")).Append('\n');
                if (earlier < 0)
                {
                    written.Add(certificate);
                }
            }

            text.Append(blocks.First(IsKey).Value).Append('\n');
        }

        return text.ToString();
    }

    /// <summary>The number of private keys in a text.</summary>
    public static int CountKeys(string text) => Block().Matches(text).Count(IsKey);

    private static bool IsKey(Match block) => block.Groups["key"].Success;

    [GeneratedRegex(
        "(?<certificate>-----BEGIN CERTIFICATE-----[^-]*-----END CERTIFICATE-----)"
            + "|(?<key>-----BEGIN (EC |RSA )?PRIVATE KEY-----[^-]*-----END (EC |RSA )?PRIVATE KEY-----)"
            + "|^Repeat (?<repeat>[0-9]{1,4})$",
        RegexOptions.Multiline | RegexOptions.ExplicitCapture
    )]
    private static partial Regex Block();
}
