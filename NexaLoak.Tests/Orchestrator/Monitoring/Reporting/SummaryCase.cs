using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

namespace NexaLoak.Tests.Orchestrator.Monitoring.Reporting;

/// <summary>A state of the fleet, seen by n1, and what people are to read about it.</summary>
/// <param name="Name">The case.</param>
/// <param name="Fleet">The state.</param>
/// <param name="View">What n1 knows of its own.</param>
/// <param name="Level">Who has to act.</param>
/// <param name="Headline">What is the matter.</param>
/// <param name="Server">A server.</param>
/// <param name="State">Its state.</param>
/// <param name="Why">What stands beside it.</param>
internal sealed record SummaryCase(
    string Name, FleetData Fleet, NodeView View, VerdictLevel Level, string Headline, string Server, ServerState State, string Why);
