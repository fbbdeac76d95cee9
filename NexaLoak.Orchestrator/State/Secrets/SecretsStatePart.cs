using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Secrets;

/// <summary>This feature's part of the replicated state.</summary>
internal sealed class SecretsStatePart : IStatePart
{
    /// <inheritdoc/>
    public void Encode(FleetData fleet, FleetSnapshot snapshot) =>
        (snapshot.Secrets, snapshot.Leaks) = (fleet.Secrets.ToRecord(), fleet.Leaks.CalculateSize() == 0 ? null : fleet.Leaks);

    /// <inheritdoc/>
    public FleetData Decode(FleetData fleet, FleetSnapshot snapshot) =>
        fleet with
        {
            Secrets = FleetSecrets.From(snapshot.Secrets),
            Leaks = snapshot.Leaks ?? fleet.Leaks,
        };
}
