using System.Text;
using NUnit.Framework;

namespace NexaLoak.Tests.Documentation;

/// <summary>Builds a page of the reference, and compares it with the file. <c>RAFT_REWRITE_SURFACE=1</c> rewrites the file.</summary>
internal sealed class GeneratedPage
{
    public const int Width = 140;

    private readonly StringBuilder _text = new();

    public GeneratedPage(string title) =>
        Block(
            $"# {title}",
            "",
            "<!-- Generated. To update it, run the tests in NexaLoak.Tests/Documentation with RAFT_REWRITE_SURFACE=1. -->"
        );

    /// <summary>Adds lines unchanged, and an empty one.</summary>
    public void Block(params IEnumerable<string> lines) => _text.AppendJoin('\n', lines).Append("\n\n");

    /// <summary>Adds Markdown, wrapped at 140 columns.</summary>
    public void Paragraph(string text)
    {
        List<string> lines = [];
        foreach (string word in text.ReplaceLineEndings(" ").Split(' '))
        {
            if (lines.Count > 0 && lines[^1].Length + 1 + word.Length <= Width)
            {
                lines[^1] += $" {word}";
            }
            else
            {
                lines.Add(word);
            }
        }

        Block(lines);
    }

    /// <summary>Adds a table, unless it has no rows.</summary>
    public void Table(string[] header, IEnumerable<string[]> rows)
    {
        string[] lines = [.. rows.Select(Row)];
        if (lines.Length > 0)
        {
            Block([Row(header), Row([.. header.Select(_ => "---")]), .. lines]);
        }

        static string Row(string[] cells) =>
            $"| {string.Join(" | ", cells.Select(cell => cell.Replace("|", @"\|", StringComparison.Ordinal)))} |";
    }

    public void AssertMatches(string name) => AssertFileMatches($"docs/reference/{name}", _text.ToString().TrimEnd() + "\n");

    /// <summary>Compares any generated file, whose path begins at the repository's root.</summary>
    public static void AssertFileMatches(string path, string text)
    {
        string file = Path.Combine(Repository.Root, path);
        if (Environment.GetEnvironmentVariable("RAFT_REWRITE_SURFACE") == "1")
        {
            File.WriteAllText(file, text);
        }

        Assert.That(File.ReadAllText(file), Is.EqualTo(text), $"{path} is stale. Run this test with RAFT_REWRITE_SURFACE=1.");
    }
}
