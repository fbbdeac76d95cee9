namespace NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

/// <summary>The first thing that people read about the fleet.</summary>
/// <param name="Level">Who has to act.</param>
/// <param name="Problem">What is the matter.</param>
/// <param name="SinceUnixMs">Since when; 0 when that is not known.</param>
/// <param name="Action">What the fleet does about it.</param>
/// <param name="Remedy">What the operator has to do.</param>
/// <param name="Code">Identifies a finding for programs; <c>null</c> for most.</param>
internal sealed record Verdict(VerdictLevel Level, Message Problem, long SinceUnixMs, Message Action, Message Remedy, string? Code = null)
{
    /// <summary>Its place in the order of causes.</summary>
    public FindingKind Kind { get; private init; } = FindingKind.Independent;

    /// <summary>The servers that have the problem; none for the whole fleet.</summary>
    public IReadOnlyList<string> Servers { get; private init; } = [];

    /// <summary>The findings that it sums up, and absorbs.</summary>
    public IReadOnlyList<Verdict> Parts { get; init; } = [];

    /// <summary>The finding that has absorbed this one; <c>null</c> for a cause.</summary>
    public Verdict? Cause { get; init; }

    /// <summary>The problem in English.</summary>
    public string Headline => Problem.Text;

    /// <summary>The action in English.</summary>
    public string Doing => Action.Text;

    /// <summary>The remedy in English.</summary>
    public string You => Remedy.Text;

    /// <summary>The same as a possible cause or effect of other findings.</summary>
    public Verdict As(FindingKind kind, params IEnumerable<string> servers) => this with { Kind = kind, Servers = [.. servers] };

    /// <summary>A state that is deliberate, or ends at a set time. A problem that the fleet has to end is a <see cref="Wait"/>.</summary>
    public static Verdict Notice(Message problem, long sinceUnixMs, Message action, Message advice) =>
        new(VerdictLevel.Handled, problem, sinceUnixMs, action, advice);
}
