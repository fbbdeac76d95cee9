using NexaLoak.Orchestrator.Features.ControlChannel.Takeovers;
using NexaLoak.Orchestrator.Features.Membership.Leaving;

namespace NexaLoak.Tests.Orchestrator.Api.Tours;

internal sealed class RemovalTour : ITour
{
    public int Voters => 3;

    public IEnumerable<TourStep> Steps(EmbeddedFleet fleet) =>
        [
            new(TakeoverOperations.TakeOver, Error: "409 conflict"),
            new(LeavingOperations.Remove, """{ "name": "n3", "waitSeconds": 900 }""")
            {
                After = () => fleet.State.Membership.Voters.Count == 3,
            },
        ];
}
