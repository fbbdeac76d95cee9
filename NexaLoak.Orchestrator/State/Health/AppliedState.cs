using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Fleet.Vpn.Rollouts;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Health;

/// <summary>What a server's engine runs with. The version of its config is in <see cref="FleetData.DocumentUses"/>.</summary>
/// <param name="Users">The <see cref="FleetUsers.AccessDigest"/> of its users.</param>
/// <param name="RealityKey">The fingerprint of the fleet's REALITY key; empty for none.</param>
internal sealed record AppliedState(ulong Users, string RealityKey)
{
    /// <summary>What a server should run with, according to a voter's state. It has no key unless the server's config uses it.</summary>
    public static AppliedState WantedOn(FleetData fleet, string server) =>
        new(
            fleet.Users.AccessDigest,
            fleet.DocumentOn(server).Text.Contains("${reality}", StringComparison.Ordinal)
                ? fleet.Secrets.Secrets.GetValueOrDefault(RevisionSecrets.On(fleet, SecretNames.RealityKey, server))?.Fingerprint ?? ""
                : ""
        );

    /// <summary>The inverse of <see cref="ToReport"/>.</summary>
    public static AppliedState From(ReportApplied report) => new(report.Users, report.RealityKey);

    /// <summary>The state in a report or a snapshot.</summary>
    public ReportApplied ToReport() => new() { Users = Users, RealityKey = RealityKey };
}
