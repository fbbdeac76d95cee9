using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Access;
using NexaLoak.Orchestrator.Fleet.Secrets;

namespace NexaLoak.Orchestrator.Features.Monitoring;

/// <summary>The API for the checklist of a new fleet.</summary>
internal static class SetupOperations
{
    private const int FaultTolerantVoters = 3;

    public static readonly ApiOperation<EmptyRequest, SetupResponse> Get = new(
        new SetupJson(ContractJson.CreateOptions()),
        "getSetup",
        "GET /setup",
        Scopes.Read,
        "Show what is left to set up.",
        (_, context) => new SetupResponse(StepsOf(context.Fleet))
    );

    private static SetupStep[] StepsOf(FleetData fleet) =>
        [
            new("certificate", fleet.Secrets.Secrets.ContainsKey(SecretNames.DomainTls)),
            new("vpn", fleet.LatestDocument.Version > 0),
            new("user", fleet.Users.Users.Count > 0),
            new("voters", fleet.Nodes.Values.Count(fleet.Membership.Votes) >= FaultTolerantVoters),
            new("alerts", fleet.Secrets.Secrets.ContainsKey(SecretNames.Alerts)),
            new("backup", fleet.Secrets.Secrets.ContainsKey(SecretNames.Backup)),
        ];
}
