namespace NexaLoak.Orchestrator.Api;

/// <summary>The names that the fleet serves, and what it found there.</summary>
/// <param name="Served">The names.</param>
/// <param name="Found">Records of others that name servers of the fleet; <c>nexaloak dns adopt</c> takes them over.</param>
internal sealed record NamesStatus(IReadOnlyList<string> Served, IReadOnlyList<FoundStatus> Found)
{
    /// <summary>The name that new URLs and links should have; <c>null</c> until an upgrade is finished.</summary>
    public string? Primary { get; init; }

    /// <summary>The served names that wait for their records or their certificate.</summary>
    public IReadOnlyList<string>? Pending { get; init; }

    /// <summary>Why users may not see the records of a zone, with the remedy; <c>null</c> while all zones are active.</summary>
    public string? ZoneError { get; init; }
}
