using NexaLoak.Orchestrator.Features.Containment;
using NexaLoak.Orchestrator.Features.Users;

namespace NexaLoak.Tests.Orchestrator.Api.Tours;

internal sealed class ContainmentTour : ITour
{
    private const string Conflict = "409 conflict";

    public IEnumerable<TourStep> Steps(EmbeddedFleet fleet) =>
        [
            new(ContainmentOperations.Get) { Contains = "needs 4 exit nodes" },
            new(ContainmentOperations.Update, """{ "enabled": true }""", Conflict),
            new(ContainmentOperations.Update, """{ "addressesPerDay": 5 }""", Conflict),
            new(ContainmentOperations.Update, """{ "enabled": true, "addressesPerDay": -1 }""", "400 invalid_request"),
            new(ContainmentOperations.Update, """{ "enabled": true, "usersPerServer": -1 }""", "400 invalid_request"),
            new(ContainmentOperations.Update, """{ "enabled": false }""") { Contains = "\"enabled\":false" },
            new(UserOperations.Create, """{ "name": "alice" }"""),
            new(ContainmentOperations.ListSuspects) { Contains = "\"total\":0" },
            new(ContainmentOperations.UpdateSuspect, """{ "name": "alice", "action": "trust" }""", Conflict),
            new(ContainmentOperations.UpdateSuspect, """{ "name": "bob", "action": "trust" }""", "404 not_found"),
        ];
}
