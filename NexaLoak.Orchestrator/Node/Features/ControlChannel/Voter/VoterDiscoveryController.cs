using System.Net;
using NexaLoak.Orchestrator.Features.ControlChannel.Exit;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Providers.Dns;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.ControlChannel.Voter;

/// <summary>While this node leads, publishes the voters at the <see cref="MeetingPlace"/>, once they may differ from the founders.</summary>
internal sealed partial class VoterDiscoveryController(
    IRaft raft,
    FleetState state,
    MeetingPlace place,
    MeetingZones zones,
    ITextRecords records,
    TimeProvider time,
    ILogger<VoterDiscoveryController> logger
) : LeaderController(raft, time, logger)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan Pause = TimeSpan.FromMinutes(1);

    private string[] _published = [];
    private string[] _publishedIn = [];

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.Every(Interval);

    /// <inheritdoc/>
    protected override void BeginRun() => _published = [];

    /// <inheritdoc/>
    protected override async Task ReconcileAsync(ulong term, CancellationToken lost)
    {
        FleetData fleet = state.View.Fleet;
        string[] texts = fleet.Nodes.Values.All(fleet.IsAsFounded)
            ? _published
            :
            [
                .. fleet
                    .ReachableVoters.Select(node =>
                        MeetingPlace.Write(new KnownVoter(node.Name, node.RaftId, IPEndPoint.Parse(node.Profile.FleetAddress)))
                    )
                    .Order(StringComparer.Ordinal),
            ];
        try
        {
            string[] wanted = texts.Length + _published.Length == 0 ? [] : await zones.ListAsync(lost).ConfigureAwait(false);
            _publishedIn = texts.SequenceEqual(_published) ? [.. _publishedIn.Intersect(wanted)] : [];
            _published = texts;
            foreach (string zone in wanted.Except(_publishedIn).ToArray())
            {
                await records.SetAsync(place.NameIn(zone), "voters", texts, lost).ConfigureAwait(false);
                _publishedIn = [.. _publishedIn, zone];
            }

            Health.Report(null);
        }
        catch (DnsException failure)
        {
            Health.Report(failure);
            LogFailed(failure.Message);
            await Task.Delay(Pause, Time, lost).ConfigureAwait(false);
        }
    }

    [LoggerMessage(
        LogLevel.Warning, "Failed to publish the voters in DNS; exit nodes that lose all known voters will not find new ones: {Reason}")]
    private partial void LogFailed(string reason);
}
