using Raft.Core.Log;
using Raft.Core.StateMachine;

namespace Raft.Core.Node.Rules;

/// <summary>
/// Checks the state machine of a node that <c>raft-jepsen run</c> has started, and reports its first <see cref="Violation"/> before the
/// command is answered. The node carries on as it would in production. Used by the apply loop.
/// </summary>
internal sealed class RuleCheck
{
    private const int MaxFrames = 5;
    private const int MaxCommands = 10;

    private readonly object _machine;
    private readonly RaftNodeOptions _options;
    private Exception? _failure;
    private bool _hasReported;

    private RuleCheck(object machine, RaftNodeOptions options, bool hasRules) =>
        (_machine, _options, SplitsBatches) = (machine, options, hasRules && options.Id.Value % 2 == 1);

    /// <summary>
    /// Whether an asynchronous state machine gets one command at a time, which shows the exact command. Nodes with even IDs keep their
    /// batches, because some bugs need several commands in one.
    /// </summary>
    public bool SplitsBatches { get; }

    /// <summary>Returns <c>null</c> outside a fault test, and if there is nothing to check.</summary>
    public static RuleCheck? Create(object machine, RaftNodeOptions options)
    {
        if (options.ViolationDirectory is not { Length: > 0 } directory)
        {
            return null;
        }

        IObservedStateMachine? typed = IStateMachineWrapper.Find<IObservedStateMachine>(machine);
        bool hasRules = typed?.HasRules ?? IStateMachineWrapper.Find<IStateRules>(machine) is not null;
        if (hasRules)
        {
            // All nodes open this file, so none may lock it.
            string marker = Path.Combine(directory, ViolationReport.HasRulesFile);
            File.OpenHandle(marker, FileMode.OpenOrCreate, FileAccess.Write, FileShare.ReadWrite).Dispose();
        }

        return hasRules || typed is not null ? new(machine, options, hasRules) : null;
    }

    /// <summary>Notes what a typed <c>Apply</c> threw, for the check that follows.</summary>
    public void OnApplyFailed(Exception failure) => _failure = failure;

    /// <summary>Checks the state after the entries that the state machine got in one call.</summary>
    public async Task CheckAsync(IReadOnlyList<Entry> entries, CancellationToken cancellationToken)
    {
        if (await FindAsync(cancellationToken).ConfigureAwait(false) is not { } violation)
        {
            return;
        }

        bool usesSessions = _machine is ITimedStateMachine;
        string[] commands =
        [
            .. entries.Where(static entry => entry.Type == EntryType.Command).Select(entry => CommandText.Of(entry, usesSessions)),
        ];
        string[] place = commands is [var only]
            ? [$"after {only}"]
            : [$"after a batch of {commands.Length} commands up to log index {entries[^1].Index}", .. commands.Take(MaxCommands)];
        Report(violation, entries[^1].Index, isExact: commands.Length == 1, place);
    }

    /// <summary>Checks a state that is new, restored or opened from its files.</summary>
    public async Task CheckLoadedAsync(ulong index, CancellationToken cancellationToken)
    {
        if (await FindAsync(cancellationToken).ConfigureAwait(false) is { } violation)
        {
            string place = index == 0 ? "before the first command" : $"in the state that was restored or reopened at log index {index}";
            Report(violation, index, isExact: false, [place]);
        }
    }

    private ValueTask<Violation?> FindAsync(CancellationToken cancellationToken) =>
        _hasReported ? default : Violation.FindAsync(_machine, Interlocked.Exchange(ref _failure, null), cancellationToken);

    private void Report(Violation violation, ulong index, bool isExact, string[] place)
    {
        _hasReported = true;
        string[] lines =
        [
            violation.Message,
            .. place,
            $"on node {_options.Id}{(_options.GroupName is { } name ? $", in group {name}" : "")}",
            .. violation.Cause?.StackTrace?.Split('\n', StringSplitOptions.TrimEntries).Take(MaxFrames) ?? [],
            .. violation.Remedy is { } remedy ? [remedy] : Array.Empty<string>(),
        ];
        var report = new ViolationReport(_options.Id.Value, _options.GroupName ?? "", index, isExact, string.Join("\n    ", lines));
        report.WriteTo(_options.ViolationDirectory!);
    }
}
