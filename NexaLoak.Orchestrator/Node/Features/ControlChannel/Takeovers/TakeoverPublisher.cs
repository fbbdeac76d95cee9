using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Dns;
using NexaLoak.Orchestrator.Providers.Dns;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.ControlChannel.Takeovers;

/// <summary>Keeps the <see cref="TakeoverRecord"/> current, in a fleet that has left its first epoch.</summary>
internal sealed class TakeoverPublisher(
    IRaft raft,
    FleetState state,
    TakeoverRecord record,
    TakeoverFence fence,
    IDnsZones zones,
    TimeProvider time,
    ILogger<TakeoverPublisher> logger
) : LeaderController(raft, time, logger)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan RecheckInterval = TimeSpan.FromMinutes(1);

    private TakeoverClaim? _published;
    private long _checkedAt;

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.NowAndEvery(Interval);

    /// <inheritdoc/>
    protected override void BeginRun() => _published = null;

    /// <inheritdoc/>
    protected override async Task ReconcileAsync(ulong term, CancellationToken lost)
    {
        if (TakeoverClaim.EpochOf(term) is not (> 0 and var epoch) || state.View.Fleet.NodeByRaftId(Raft.Id.Value) is not { } self)
        {
            return;
        }

        var claim = new TakeoverClaim(epoch, self.Name, self.RaftId, self.Profile.FleetAddress);
        if (claim == _published && (fence.Rivals.Length == 0 || Time.GetElapsedTime(_checkedAt) < RecheckInterval))
        {
            Health.Report(null);
            return;
        }

        try
        {
            string[] own = await record.ListZonesAsync(lost);
            foreach (string zone in own)
            {
                await PublishAsync(zone, claim, lost);
            }

            // A rival reads the zone of its own config file, which may have been edited when this node's was not.
            foreach (string domain in RivalDomains().Where(domain => !own.Any(zone => DomainName.IsWithin(domain, zone))))
            {
                await PublishAsync((await zones.ReadZoneAsync(domain, lost)).Name, claim, lost);
            }

            (_published, _checkedAt) = (claim, Time.GetTimestamp());
        }
        catch (DnsException failure)
        {
            Health.Report(failure);
        }
    }

    private string[] RivalDomains() =>
        [
            .. fence
                .Rivals.Select(rival => state.View.Fleet.Names.Configured.GetValueOrDefault(rival.Name))
                .OfType<string>()
                .Except(state.View.Fleet.Names.Retired),
        ];

    private async Task PublishAsync(string zone, TakeoverClaim claim, CancellationToken lost)
    {
        if (await record.ReadAsync(zone, lost) is var present && present != claim)
        {
            // The barrier fails if the record is that of this node's successor.
            fence.Consider(present);
            await Raft.ReadBarrierAsync(ReadConsistency.Leader, lost);
            await record.WriteAsync(zone, claim, lost);
        }
    }
}
