using NexaLoak.Orchestrator.Fleet.Membership.Nodes;

namespace NexaLoak.Orchestrator.Features;

/// <summary>Finds out whether an address leads to a server. Thread-safe.</summary>
internal interface IAddressVerifier
{
    /// <summary>Whether the holder of the server's key answers at the address, within a few seconds.</summary>
    Task<bool> AnswersAsync(FleetNode server, string address, CancellationToken cancellationToken);
}
