namespace NexaLoak.Orchestrator.Doctor;

/// <summary>What a check found.</summary>
/// <param name="State">How bad it is.</param>
/// <param name="Text">What it saw, and what to do if that is not well.</param>
internal sealed record Finding(FindingState State, string Text)
{
    /// <summary>The problems that it combines; empty for a single one.</summary>
    public IReadOnlyList<Finding> Parts { get; private init; } = [];

    public static Finding Ok(string text) => new(FindingState.Ok, text);

    public static Finding Hint(string text) => new(FindingState.Hint, text);

    public static Finding Wrong(string text) => new(FindingState.Wrong, text);

    /// <summary>Several problems as one finding, as bad as the worst; <c>null</c> for none.</summary>
    public static Finding? Combine(IReadOnlyList<Finding> problems) =>
        problems.Count == 0 ? null : new(problems.Max(one => one.State), string.Join(' ', problems.Select(one => one.Text))) { Parts = problems };
}
