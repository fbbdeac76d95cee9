using System.Text.RegularExpressions;
using NUnit.Framework;

namespace NexaLoak.Tests.Acceptance;

/// <summary>Extracts the marked code blocks from the pages in <c>docs</c>. README.md in this directory describes the markers.</summary>
internal static partial class Manual
{
    /// <summary>The steps of a procedure, with placeholders replaced. Fails the test if the procedure or a placeholder is absent.</summary>
    public static ManualStep[] Procedure(string page, string name, params (string Placeholder, string Value)[] replacements)
    {
        string markdown = File.ReadAllText(Path.Combine(Repository.Root, "docs", page));
        ManualStep[] steps = [.. Parse(markdown).Where(step => step.Procedure == name)];
        Assert.That(steps, Is.Not.Empty, $"docs/{page} marks no procedure '{name}'");
        foreach ((string placeholder, string value) in replacements)
        {
            Assert.That(steps.Select(step => step.Text), Has.Some.Contains(placeholder), $"'{name}' in docs/{page}");
            steps = [.. steps.Select(step => step with { Text = step.Text.Replace(placeholder, value, StringComparison.Ordinal) })];
        }

        return steps;
    }

    /// <exception cref="FormatException">A marker is malformed, or no code block follows it.</exception>
    public static List<ManualStep> Parse(string markdown)
    {
        string[] lines = markdown.ReplaceLineEndings("\n").Split('\n');
        List<ManualStep> steps = [];
        foreach ((int index, string line) in lines.Index().Where(line => AnyMarker().IsMatch(line.Item)))
        {
            Match marker = Marker().Match(line);
            string[] block = FirstBlock([.. lines.Skip(index + 1).SkipWhile(string.IsNullOrWhiteSpace)], Indent(line));
            if (!marker.Success || block.Length == 0)
            {
                throw new FormatException($"Line {index + 1}: expected '<!-- acceptance: NAME [file PATH] on MACHINE... -->', then code.");
            }

            steps.Add(new ManualStep(
                marker.Groups["name"].Value,
                [.. marker.Groups["machine"].Captures.Select(machine => machine.Value)],
                marker.Groups["file"].Success ? marker.Groups["file"].Value : null,
                string.Join('\n', block).TrimEnd() + '\n'));
        }

        return steps;
    }

    private static string[] FirstBlock(string[] lines, int margin)
    {
        bool isFenced = lines.Length > 0 && IsFence(lines[0]);
        int indent = isFenced ? Indent(lines[0]) : margin + 4;
        IEnumerable<string> block = isFenced
            ? lines.Skip(1).TakeWhile(line => !IsFence(line))
            : lines.TakeWhile(line => string.IsNullOrWhiteSpace(line) || Indent(line) >= indent);
        return [.. block.Select(line => line[Math.Min(indent, Indent(line))..])];
    }

    private static bool IsFence(string line) => line.TrimStart().StartsWith("```", StringComparison.Ordinal);

    private static int Indent(string line) => line.Length - line.TrimStart().Length;

    [GeneratedRegex(@"<!--\s*acceptance", RegexOptions.IgnoreCase)]
    private static partial Regex AnyMarker();

    [GeneratedRegex(@"^ *<!-- acceptance: (?<name>[\w-]+)( file (?<file>\S+))? on( (?<machine>workstation|n[1-9][0-9]?))+ --> *$")]
    private static partial Regex Marker();
}
