using System.Collections.Immutable;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Monitoring.Vitals;

/// <summary>How a server's machine fares, as it said last.</summary>
/// <param name="SeenUnixMs">When it did, in milliseconds since 1970-01-01 UTC.</param>
/// <param name="Processor">Thousandths of its processors that are busy.</param>
/// <param name="Memory">Thousandths of its memory that are taken.</param>
/// <param name="Term">Its Raft term; 0 for one without a vote.</param>
/// <param name="LogIndex">The last entry of its log; 0 for one without a vote.</param>
/// <param name="DiskFreeMib">Room on the disk of its data folder, in MiB; 0 for one that does not tell.</param>
/// <param name="Responses">How many milliseconds others take to answer it, by name.</param>
internal sealed record ServerVitals(long SeenUnixMs, uint Processor, uint Memory, ulong Term, ulong LogIndex, uint DiskFreeMib, ImmutableSortedDictionary<string, uint> Responses)
{
    private const long FreshMs = 100_000;

    /// <summary>Its degraded controllers by name, each with the time of its first failure.</summary>
    public ImmutableSortedDictionary<string, long> Degraded { get; init; } = ImmutableSortedDictionary<string, long>.Empty;

    /// <summary>The errors of its engine.</summary>
    public EngineErrors Engine { get; init; } = EngineErrors.None;

    /// <summary>When one of its programs last crashed or hung; 0 for never.</summary>
    public long CrashedUnixMs { get; init; }

    /// <summary>Whether it still says something: a server tells anew twice a minute.</summary>
    public bool IsFresh(long nowUnixMs) => nowUnixMs - SeenUnixMs < FreshMs;

    /// <summary>How many milliseconds each server's VPN service takes to answer, by name: the middle one of what the others tell, or what it tells itself when it is alone.</summary>
    public static Dictionary<string, uint> Answers(FleetData fleet, long nowUnixMs) => fleet.Vitals
        .Where(one => one.Value.IsFresh(nowUnixMs))
        .SelectMany(one => one.Value.Responses, (one, response) => (Server: response.Key, IsOwn: one.Key == response.Key, Milliseconds: response.Value))
        .GroupBy(response => response.Server, StringComparer.Ordinal)
        .ToDictionary(
            server => server.Key,
            server =>
            {
                uint[] told = [.. server.Where(response => !response.IsOwn).DefaultIfEmpty(server.First()).Select(response => response.Milliseconds).Order()];
                return told[told.Length / 2];
            },
            StringComparer.Ordinal);

    /// <summary>What a snapshot holds of it.</summary>
    public VitalsRecord ToRecord(string node) => new()
    {
        Node = node,
        SeenUnixMs = SeenUnixMs,
        Vitals = new ReportVitals
        {
            Processor = Processor, Memory = Memory, Term = Term, LogIndex = LogIndex, DiskFreeMib = DiskFreeMib,
            Responses = { Responses.Select(response => new ResponseTime { Node = response.Key, Milliseconds = response.Value }) },
            Degraded = { ToRecords(Degraded) },
            EngineExit = Engine.Exit, EngineNextStart = Engine.NextStart, CrashedUnixMs = CrashedUnixMs,
        },
    };

    /// <summary>Degraded controllers as reports and snapshots hold them.</summary>
    public static IEnumerable<DegradedController> ToRecords(ImmutableSortedDictionary<string, long> degraded) =>
        degraded.Select(controller => new DegradedController { Name = controller.Key, SinceUnixMs = controller.Value });

    /// <summary>What a server says.</summary>
    public static ServerVitals From(ReportVitals vitals, long seenUnixMs) => new(
        seenUnixMs, vitals.Processor, vitals.Memory, vitals.Term, vitals.LogIndex, vitals.DiskFreeMib,
        vitals.Responses.ToImmutableSortedDictionary(response => response.Node, response => response.Milliseconds, StringComparer.Ordinal))
    {
        Degraded = vitals.Degraded.ToImmutableSortedDictionary(one => one.Name, one => one.SinceUnixMs, StringComparer.Ordinal),
        Engine = new EngineErrors(vitals.EngineExit, vitals.EngineNextStart),
        CrashedUnixMs = vitals.CrashedUnixMs,
    };
}
