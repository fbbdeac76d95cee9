using System.Text.RegularExpressions;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Monitoring.Reporting;

/// <summary>A finding cannot call a problem handled without a start, a limit and a remedy.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class WaitArchitectureTests
{
    private static readonly string Root = Path.Combine(Repository.Root, "NexaLoak.Orchestrator");

    private static readonly Lazy<(string Name, string Text)[]> Sources = new(() =>
        [
            .. from file in Directory.EnumerateFiles(Root, "*.cs", SearchOption.AllDirectories)
            let folders = Path.GetRelativePath(Root, file).Split('/')
            where !folders.Any(folder => folder is "bin" or "obj")
            let text = File.ReadAllText(file)
            where folders[0] == "State" || text.Contains("VerdictLevel", StringComparison.Ordinal)
            select (Path.GetFileNameWithoutExtension(file), text),
        ]
    );

    [Test]
    public void Only_waits_and_notices_are_handled() =>
        Assert.That(Uses(@"VerdictLevel\.Handled(?<!([=!]=| is|Level:) VerdictLevel\.Handled)"), Is.EquivalentTo(["Wait", "Verdict"]));

    // A wait may have its own Advice, which ends at its limit.
    [Test]
    public void Only_a_wait_and_a_healthy_fleet_leave_nothing_to_do() =>
        Assert.That(
            Uses("""NothingToDo|"(Nothing( to do| yet|[,.:])|No action)(?<! Advice = .*)"""),
            Is.EquivalentTo(["Wait", "Wait", "Wait", "Findings"]),
            "the name and text of the constant, the default advice, and 'All well'"
        );

    [Test]
    public void Each_notice_has_a_reason_to_lack_a_limit()
    {
        string[] notices =
        [
            "BanFindings", // A relay or a replacement already serves the users of the banned server.
            "CapacityFindings", // A pause ends at a set time, and a lack of capacity has a finding of its own.
            "CapacityFindings", // A failed change of address is shown for an hour.
            "ContainmentReview", // A quarantine is deliberate.
            "ContainmentReview", // So is a private server without a vote. A lost voter has a finding of its own.
            "InterferenceFindings", // Blocked control targets harm no user. An outage has a finding of its own.
            "SeizureFindings", // A grace period ends at the time that the operator chose.
            "SlowServerFindings", // Subscriptions already lead users to a better server, and the rating ends at a set time.
        ];

        Assert.That(Uses(@"Verdict\.Notice\("), Is.EquivalentTo(notices));
    }

    private static IEnumerable<string> Uses(string pattern) =>
        Sources.Value.SelectMany(source => Regex.Matches(source.Text, pattern).Select(_ => source.Name));
}
