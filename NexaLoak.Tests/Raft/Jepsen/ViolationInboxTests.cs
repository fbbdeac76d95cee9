using NUnit.Framework;
using Raft.Core.Node.Rules;
using Raft.Jepsen.Running.Programs;

namespace NexaLoak.Tests.Jepsen;

internal sealed class ViolationInboxTests
{
    [Test]
    public void The_first_report_has_the_earliest_exact_command_of_the_group_that_failed_first()
    {
        using var folder = new TempDirectory();
        var inbox = new ViolationInbox(folder.Path);
        File.WriteAllText(Path.Combine(folder.Path, "1-unfinished"), "{");
        Assert.That((inbox.IsEmpty, inbox.FindFirst()), Is.EqualTo((true, default((ViolationReport, DateTime)?))));

        ViolationReport[] reports =
        [
            new(1, "a", 90, IsExact: false, "restored"),
            new(2, "a", 70, IsExact: false, "batch"),
            new(3, "b", 5, IsExact: true, "another group"),
            new(4, "a", 70, IsExact: true, "first"),
            new(5, "a", 70, IsExact: true, "a later replica"),
        ];
        foreach (ViolationReport report in reports)
        {
            report.WriteTo(folder.Path);
            File.SetLastWriteTimeUtc(Directory.GetFiles(folder.Path, $"{report.Node}-*.json")[0], DateTime.UnixEpoch.AddDays(report.Node));
        }

        Assert.That(inbox.FindFirst()?.Report, Is.EqualTo(reports[3]));
    }
}
