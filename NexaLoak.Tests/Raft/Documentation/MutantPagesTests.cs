using NUnit.Framework;
using Raft.Jepsen.Mutants;
using Raft.Jepsen.Simulation.Groups;

namespace NexaLoak.Tests.Documentation;

/// <summary>The manual describes each mutant as <c>raft-jepsen mutants</c> does.</summary>
public sealed class MutantPagesTests
{
    [Test]
    public void The_measured_table_has_the_programs_descriptions() =>
        Assert.That(Missing("development/simulation.md", MutantCatalog.All, text => text), Is.Empty);

    [Test]
    public void The_table_for_groups_has_the_programs_descriptions() =>
        Assert.That(Missing("raft/groups.md", GroupsMutantCatalog.All, text => $"{char.ToLowerInvariant(text[0])}{text[1..^1]}"), Is.Empty);

    private static string[] Missing(string page, IEnumerable<Mutant> mutants, Func<string, string> toCell)
    {
        string text = File.ReadAllText(Path.Combine(Repository.Root, "docs", page));
        IEnumerable<string> rows = mutants.Select(mutant => $"| `{mutant.Name}` | {toCell(mutant.Description)} |");
        return [.. rows.Where(row => !text.Contains(row, StringComparison.Ordinal))];
    }
}
