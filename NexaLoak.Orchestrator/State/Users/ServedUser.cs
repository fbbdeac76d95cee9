namespace NexaLoak.Orchestrator.Fleet.Users;

/// <summary>Somebody whom the VPN services let in.</summary>
/// <param name="Id">By which UUID: a user may have two for a while.</param>
/// <param name="User">Who it is.</param>
internal sealed record ServedUser(string Id, FleetUser User);
