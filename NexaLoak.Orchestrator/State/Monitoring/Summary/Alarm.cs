namespace NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

/// <summary>A trouble that an operator wants to be told of.</summary>
/// <param name="Key">What stays the same as long as it goes on.</param>
/// <param name="Server">The server that it is about; empty for the fleet.</param>
/// <param name="Text">What to tell.</param>
internal sealed record Alarm(string Key, string Server, string Text)
{
    /// <summary>The kind of problem, if its key changes with its wording.</summary>
    public string? Topic { get; init; }

    /// <summary>The servers that such a problem names.</summary>
    public IReadOnlyList<string> Subjects { get; init; } = [];

    /// <summary>The keys of its effects.</summary>
    public IReadOnlyList<string> Absorbs { get; init; } = [];

    /// <summary>Whether this is an earlier alarm's problem in other words.</summary>
    public bool Continues(Alarm earlier) =>
        Topic is not null && Topic == earlier.Topic
        && (Subjects.Count == 0 || earlier.Subjects.Count == 0 || Subjects.Intersect(earlier.Subjects).Any());
}
