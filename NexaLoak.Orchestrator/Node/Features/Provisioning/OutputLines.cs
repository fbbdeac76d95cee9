using System.Text;

namespace NexaLoak.Orchestrator.Features.Provisioning;

/// <summary>Makes lines of what a command writes, piece by piece.</summary>
/// <param name="take">Gets each line that is not empty.</param>
internal sealed class OutputLines(Action<string> take)
{
    private const int LongestLine = 4_096;

    private readonly Decoder _decoder = Encoding.UTF8.GetDecoder();
    private readonly StringBuilder _line = new();

    /// <summary>Takes the next piece in.</summary>
    public void Add(ReadOnlyMemory<byte> piece)
    {
        char[] text = new char[_decoder.GetCharCount(piece.Span, flush: false)];
        _decoder.GetChars(piece.Span, text, flush: false);
        foreach (char sign in text)
        {
            // Programs that show their progress go back to the beginning of the line.
            if (sign is '\n' or '\r' || _line.Length >= LongestLine)
            {
                Flush();
            }
            else
            {
                _line.Append(sign);
            }
        }
    }

    /// <summary>The output has ended.</summary>
    public void Flush()
    {
        string line = _line.ToString().Trim();
        _line.Clear();
        if (line.Length > 0)
        {
            take(line);
        }
    }
}
