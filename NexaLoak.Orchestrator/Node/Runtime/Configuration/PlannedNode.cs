using System.Net;

namespace NexaLoak.Orchestrator.Configuration;

/// <summary>One node of a <see cref="FleetPlan"/>.</summary>
/// <param name="Name">Its name, unique in the fleet.</param>
/// <param name="Address">Its public address.</param>
internal sealed record PlannedNode(string Name, IPAddress Address)
{
    /// <summary>Where it stands, in two letters; empty when nobody has said so.</summary>
    public string Country { get; init; } = "";
}
