namespace NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

/// <summary>What people read about one server.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Address">Its public address; empty for one that has never reported.</param>
/// <param name="State">Its state.</param>
/// <param name="SinceUnixMs">Since when; 0 when that is not known.</param>
/// <param name="IsPublished">Whether the domain names it, as far as the asked node knows.</param>
/// <param name="Why">Why it is not published, or what else there is to say; empty when all is well.</param>
internal sealed record ServerSummary(string Name, string Address, ServerState State, long SinceUnixMs, bool IsPublished, string Why)
{
    /// <summary>Whether the domain names it by a record of somebody else, which the fleet does not touch.</summary>
    public bool IsByHand { get; init; }

    /// <summary>Whether it is an entry server.</summary>
    public bool IsEntry { get; init; }
}
