using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Protos;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Traffic;

/// <summary>Reads the engine's counters as soon as a user's usage is reset, and sets apart what this server has yet to report.</summary>
internal sealed class ResetWatch(
    TrafficMeter meter,
    TrafficBook book,
    IRaft raft,
    FleetState state,
    TimeProvider time,
    ILogger<ResetWatch> logger
) : Controller(time, logger)
{
    private FleetUsers? _known;

    /// <inheritdoc/>
    protected override Trigger Trigger =>
        Trigger.OnChange(state, fleet => fleet.Users).WhenAgreed(state, Command.KindOneofCase.SetVpnRevision);

    /// <inheritdoc/>
    protected override async Task ReconcileAsync(CancellationToken cancellationToken)
    {
        if (_known is null)
        {
            // A node that replays its log would see resets that are older than its traffic.
            await raft.WhenReadyAsync(cancellationToken);
        }

        FleetUsers users = state.View.Fleet.Users;
        ulong[] reset =
        [
            .. from user in users.ChangesSince(_known ?? users)
            where user is ({ } before, { } after) && before.CountedFromUnixMs != after.CountedFromUnixMs
            select user.After!.Number,
        ];
        _known = users;
        if (reset.Length > 0)
        {
            await meter.ReadAsync(cancellationToken);
            book.Reset(reset);
        }
    }
}
