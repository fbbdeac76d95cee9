using NUnit.Framework;

namespace NexaLoak.Tests.Acceptance;

/// <summary>The extraction from the manual. These tests boot nothing, and run with the quick ones.</summary>
public sealed class ManualTests
{
    [Test]
    public void An_indented_block_in_a_list_ends_at_the_next_text()
    {
        ManualStep step = Manual.Parse("""
            1. Install:

               <!-- acceptance: install on workstation n1 -->

                   for i in 1 2; do
                       echo $i

                   done

               Not this:

                   reboot
            """).Single();

        Assert.That((step.Procedure, step.File), Is.EqualTo(("install", (string?)null)));
        Assert.That(step.Machines, Is.EqualTo(["workstation", "n1"]));
        Assert.That(step.Text, Is.EqualTo("for i in 1 2; do\n    echo $i\n\ndone\n"));
    }

    [Test]
    public void A_fenced_block_can_be_a_file()
    {
        ManualStep step = Manual.Parse("<!-- acceptance: vpn file a.json on n2 -->\r\n```json\r\n{\r\n  }\r\n```\r\nText").Single();

        Assert.That((step.File, step.Text), Is.EqualTo(("a.json", "{\n  }\n")));
    }

    [TestCase("<!-- acceptance: install -->\n\n    true")]
    [TestCase("<!--acceptance install on n1-->\n\n    true")]
    [TestCase("<!-- acceptance: install on laptop -->\n\n    true")]
    [TestCase("<!-- acceptance: install on n1 -->\n\nText\n\n    true")]
    [TestCase("<!-- acceptance: install on n1 -->")]
    public void A_faulty_marker_is_an_error(string markdown) =>
        Assert.That(() => Manual.Parse(markdown), Throws.TypeOf<FormatException>().With.Message.StartsWith("Line 1:"));

    [Test]
    public void Every_marked_procedure_is_named_by_a_test()
    {
        string tests = string.Concat(Read("NexaLoak.Tests/Acceptance", "*.cs"));
        IEnumerable<string> procedures = Read("docs", "*.md").SelectMany(Manual.Parse).Select(step => step.Procedure).Distinct();

        Assert.That(procedures.Where(name => !tests.Contains($"\"{name}\"", StringComparison.Ordinal)), Is.Empty);
    }

    private static IEnumerable<string> Read(string directory, string pattern) =>
        Directory.EnumerateFiles(Path.Combine(Repository.Root, directory), pattern, SearchOption.AllDirectories).Select(File.ReadAllText);
}
