using System.Collections.Immutable;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Monitoring.Vitals;
using NexaLoak.Orchestrator.Protos;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Monitoring.Vitals;

/// <summary>Reports host metrics and response times twice a minute, and faults as soon as they change.</summary>
internal sealed class VitalsReporter(
    IRaft raft, FleetState state, FleetProposer proposer, OwnSightings sightings, DataDisk disk,
    ControllerRegistry controllers, IVpnReporter vpn, TimeProvider time, ILogger<VitalsReporter> logger)
    : Controller(time, logger)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(30);

    // A new fleet agrees on what it can do within some seconds, and the first report need not wait longer than that.
    private static readonly TimeSpan Look = TimeSpan.FromSeconds(1);

    private (long Busy, long All) _before;
    private long? _reportedAt;
    private Faults _reported = new("", EngineErrors.None, Crash: null, IsDiskLow: false, IsDiskFull: false);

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
        uint freeMib = disk.FreeMib;
        var faults = new Faults(
            string.Join(' ', degraded.Keys), EngineErrors.Of(vpn.Report), controllers.LastCrash,
            freeMib < DiskFindings.LowMib, freeMib < DiskFindings.FullMib);
        if (isDue || faults != _reported)
        {
            Report(degraded, faults, freeMib);
        }

        return Task.CompletedTask;
    }

    private void Report(ImmutableSortedDictionary<string, long> degraded, Faults faults, uint freeMib)
    {
        (long Busy, long All) now = ReadProcessor();
        RaftStatus status = raft.Status;
        var vitals = new ReportVitals
        {
            Processor = MachineReadings.Share(_before, now),
            Memory = MachineReadings.Memory(File.ReadLines("/proc/meminfo")),
            Term = status.Term,
            LogIndex = status.LastIndex,
            DiskFreeMib = freeMib,
            EngineExit = faults.Engine.Exit,
            EngineNextStart = faults.Engine.NextStart,
            Crash = faults.Crash?.Text ?? "",
            CrashedUnixMs = faults.Crash?.UnixMs ?? 0,
            Responses =
            {
                sightings.Responses.Where(response => state.View.Fleet.Nodes.ContainsKey(response.Key))
                    .Select(response => new ResponseTime { Node = response.Key, Milliseconds = response.Value }),
            },
            Degraded = { ServerVitals.ToRecords(degraded) },
        };
        if (proposer.TryForward(new Command { ReportVitals = vitals }))
        {
            (_before, _reportedAt, _reported) = (now, Time.GetTimestamp(), faults);
        }
    }

    private static (long Busy, long All) ReadProcessor() => MachineReadings.Processor(File.ReadLines("/proc/stat").First());

    private sealed record Faults(string Degraded, EngineErrors Engine, ProgramCrash? Crash, bool IsDiskLow, bool IsDiskFull);
}
