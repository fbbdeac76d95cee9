namespace NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

/// <summary>A problem that should end without the operator. Only a wait may say that there is nothing to do about a problem.</summary>
/// <param name="Problem">What is the matter.</param>
/// <param name="SinceUnixMs">When the wait began. A retry must not move it. A wait without a start, 0, is overdue.</param>
/// <param name="Action">What the fleet does about it.</param>
/// <param name="LimitMs">How long it may last.</param>
/// <param name="Remedy">What the operator has to do once it is overdue.</param>
internal sealed record Wait(Message Problem, long SinceUnixMs, Message Action, long LimitMs, Message Remedy)
{
    /// <summary>The advice before the limit, and for a fleet without problems.</summary>
    public static readonly Message NothingToDo = Message.Of("nothing_to_do", $"Nothing to do.");

    /// <summary>What is stuck. It identifies the alert, so it contains no figure that changes.</summary>
    public Message OverdueProblem { get; init; } = Message.Of("overdue", $"{Problem:problem} (overdue)");

    /// <summary>What the fleet does once the wait is overdue.</summary>
    public Message OverdueAction { get; init; } = Action;

    /// <summary>What the operator reads until then.</summary>
    public Message Advice { get; init; } = NothingToDo;

    /// <summary>Identifies the finding for programs.</summary>
    public string? Code { get; init; }

    /// <summary>The remedy for an error that only a server's log has.</summary>
    public static Message SeeLog(string server) => Message.Of("see_log", $"See the error with {Advised.ShowLog(server):show}.");

    /// <summary>The finding at a time.</summary>
    public Verdict At(long nowUnixMs) =>
        nowUnixMs - SinceUnixMs < LimitMs
            ? new Verdict(VerdictLevel.Handled, Problem, SinceUnixMs, Action, Advice, Code)
            : new Verdict(VerdictLevel.NeedsYou, OverdueProblem, SinceUnixMs, OverdueAction, Remedy, Code);
}
