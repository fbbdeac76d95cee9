using System.Collections.Immutable;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Monitoring.Vitals;
using NexaLoak.Orchestrator.Protos;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Monitoring.Vitals;

/// <summary>Reports host metrics and response times twice a minute, and degraded controllers as soon as they change.</summary>
internal sealed class VitalsReporter(
    IRaft raft, FleetState state, FleetProposer proposer, OwnSightings sightings, DataDisk disk,
    ControllerRegistry controllers, TimeProvider time, ILogger<VitalsReporter> logger)
    : Controller(time, logger)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(30);

    // A new fleet agrees on what it can do within some seconds, and the first report need not wait longer than that.
    private static readonly TimeSpan Look = TimeSpan.FromSeconds(1);

    private (long Busy, long All) _before;
    private long? _reportedAt;
    private string[] _reportedDegraded = [];

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.Every(Look).WhenAgreed(state, Command.KindOneofCase.ReportVitals);

    /// <inheritdoc/>
    protected override void BeginRun() => _before = ReadProcessor();

    /// <inheritdoc/>
    protected override Task ReconcileAsync(CancellationToken cancellationToken)
    {
        ImmutableSortedDictionary<string, long> degraded = controllers.Degraded;
        bool isDue = (_reportedAt is not { } last || Time.GetElapsedTime(last) >= Interval)
            && (!sightings.Responses.IsEmpty || !degraded.IsEmpty);
        if (isDue || !degraded.Keys.SequenceEqual(_reportedDegraded))
        {
            Report(degraded);
        }

        return Task.CompletedTask;
    }

    private void Report(ImmutableSortedDictionary<string, long> degraded)
    {
        (long Busy, long All) now = ReadProcessor();
        RaftStatus status = raft.Status;
        var vitals = new ReportVitals
        {
            Processor = MachineReadings.Share(_before, now),
            Memory = MachineReadings.Memory(File.ReadLines("/proc/meminfo")),
            Term = status.Term,
            LogIndex = status.LastIndex,
            DiskFreeMib = (uint)Math.Max(1, disk.ReadFreeBytes() >> 20),
            Responses =
            {
                sightings.Responses.Where(response => state.View.Fleet.Nodes.ContainsKey(response.Key))
                    .Select(response => new ResponseTime { Node = response.Key, Milliseconds = response.Value }),
            },
            Degraded = { ServerVitals.ToRecords(degraded) },
        };
        if (proposer.TryForward(new Command { ReportVitals = vitals }))
        {
            (_before, _reportedAt, _reportedDegraded) = (now, Time.GetTimestamp(), [.. degraded.Keys]);
        }
    }

    private static (long Busy, long All) ReadProcessor() => MachineReadings.Processor(File.ReadLines("/proc/stat").First());
}
