using Raft.Core.Node.Rules;

namespace Raft.Jepsen.Running.Programs;

/// <summary>The directory in which the nodes report broken rules and exceptions in <c>Apply</c>.</summary>
internal sealed class ViolationInbox(string directory)
{
    /// <summary>The time of a file comes from the kernel's coarse clock, which lags by up to this much.</summary>
    private static readonly TimeSpan ClockLag = TimeSpan.FromMilliseconds(10);

    /// <summary>Whether a state machine of the program has rules.</summary>
    public bool HasRules => File.Exists(Path.Combine(directory, ViolationReport.HasRulesFile));

    public bool IsEmpty => !Files.Any();

    private IEnumerable<string> Files => Directory.EnumerateFiles(directory, $"*{ViolationReport.Extension}");

    /// <summary>
    /// The report with the lowest index in the group that failed first, and a time by which it was written; <c>null</c> if there is none.
    /// A node that restarts or lags reports a later state, so the oldest file need not have the first command.
    /// </summary>
    public (ViolationReport Report, DateTime FoundAt)? FindFirst()
    {
        (ViolationReport Report, DateTime FoundAt)[] all =
        [
            .. Files
                .Select(static path => (ViolationReport.Read(path), File.GetLastWriteTimeUtc(path) + ClockLag))
                .OrderBy(static each => each.Item2),
        ];
        return all.Length == 0
            ? null
            : all.Where(each => each.Report.Group == all[0].Report.Group).MinBy(static each => (each.Report.Index, !each.Report.IsExact));
    }
}
