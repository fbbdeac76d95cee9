using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Users;

/// <summary>The switch for the user fields and rules that all servers must know before any of them applies them.</summary>
internal static class UserAdministration
{
    /// <summary>Whether the fleet has calendar resets, per-protocol credentials, bulk changes and the higher user limit.</summary>
    public static bool IsEnabled(FleetData fleet) => CommandKinds.IsAgreed(fleet, Command.KindOneofCase.ChangeUsers);
}
