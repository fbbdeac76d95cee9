using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

/// <summary>Something that befell a server, and how it ended.</summary>
/// <param name="TimeUnixMs">When it began.</param>
/// <param name="Kind">What it was.</param>
/// <param name="Text">What it was, in words.</param>
/// <param name="Outcome">What became of it; <c>null</c> while it goes on.</param>
internal sealed record Episode(long TimeUnixMs, IncidentKind Kind, string Text, string? Outcome)
{
    /// <summary>The server.</summary>
    public string Server { get; init; } = "";

    /// <summary>When it ended; 0 while it goes on, and for a single event.</summary>
    public long EndedUnixMs { get; init; }
}
