using System.Globalization;
using System.Text;

namespace NexaLoak.Orchestrator.Features.Bans.Page;

/// <summary>As much of an answer as has come.</summary>
/// <param name="Status">Its status; 0 when not even that came.</param>
/// <param name="Body">Its content.</param>
/// <param name="IsStalled">Whether it stopped without an end.</param>
internal sealed record PageAnswer(int Status, byte[] Body, bool IsStalled)
{
    /// <summary>Takes an answer apart. The servers send their length beforehand, and nothing in chunks.</summary>
    public static PageAnswer Read(byte[] bytes, bool isStalled)
    {
        ReadOnlySpan<byte> end = "\r\n\r\n"u8;
        int headers = bytes.AsSpan().IndexOf(end);
        string[] first = Encoding.ASCII.GetString(bytes, 0, Math.Max(headers, 0)).Split("\r\n")[0].Split(' ');
        return headers < 0 || first.Length < 2 || !int.TryParse(first[1], NumberStyles.None, CultureInfo.InvariantCulture, out int status)
            ? new PageAnswer(0, [], isStalled)
            : new PageAnswer(status, bytes[(headers + end.Length)..], isStalled);
    }
}
