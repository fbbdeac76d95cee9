namespace NexaLoak.Orchestrator.Up;

/// <summary>Prints the progress of <c>nexaloak up</c>. Thread-safe.</summary>
internal sealed class UpProgress(TextWriter output)
{
    private const int Stages = 9;

    private readonly TextWriter _output = TextWriter.Synchronized(output);
    private int _stage;

    /// <summary>Announces the next stage.</summary>
    public void Begin(string stage, string text) => Line($"[{++_stage}/{Stages}] {stage}: {text}");

    /// <summary>Prints a line below the current stage. It may contain a server's text.</summary>
    public void Detail(string text) => Line($"      {Printable(text)}");

    /// <summary>Prints a text as it is.</summary>
    public void Line(string text = "") => _output.WriteLine(text);

    /// <summary>A server's text without control characters, which a terminal would obey.</summary>
    public static string Printable(string text) => string.Concat(text.Select(letter => char.IsControl(letter) ? ' ' : letter));
}
