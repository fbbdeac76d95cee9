using NUnit.Framework;

namespace NexaLoak.Tests.Support;

/// <summary>How a program ended, and what it wrote.</summary>
internal sealed record ProgramResult(int ExitCode, IReadOnlyList<string> Output, IReadOnlyList<string> Errors)
{
    /// <summary>The standard output, with a newline after each line.</summary>
    public string Text => Join(Output);

    public string ErrorText => Join(Errors);

    public string AllText => Text + ErrorText;

    public static string Join(IEnumerable<string> lines) => string.Concat(lines.Select(line => line + '\n'));

    /// <summary>Returns the standard output, or fails the test if the program did not succeed.</summary>
    public string Require(string what = "")
    {
        Assert.That(ExitCode, Is.Zero, $"{what}\n{AllText}");
        return Text;
    }

    public override string ToString() => $"exit code {ExitCode}\n{AllText}";
}
