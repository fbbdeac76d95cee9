using NexaLoak.Benchmarks.Cluster.Measuring;

namespace NexaLoak.Benchmarks.Cluster;

/// <summary>What the benchmark is asked for.</summary>
internal sealed record ClusterOptions
{
    public required Row[] Rows { get; init; }

    /// <summary>Silent leader failures per round and system.</summary>
    public required int Trials { get; init; }

    public required int Rounds { get; init; }

    /// <summary>The shortest election timeout where starts and fail-overs are measured.</summary>
    public required TimeSpan ElectionTimeout { get; init; }

    /// <summary>How long each load is measured.</summary>
    public required TimeSpan Time { get; init; }

    /// <summary>How long idle nodes are watched.</summary>
    public required TimeSpan IdleTime { get; init; }

    public required string[] Peers { get; init; }

    /// <summary>The .NET libraries use the JIT compiler instead of Native AOT.</summary>
    public required bool Jit { get; init; }

    /// <summary>Ours is measured without TLS too.</summary>
    public required bool PlainText { get; init; }

    /// <summary>The systems of a row alternate in short slices, so that a change of the machine's speed affects them alike.</summary>
    public bool Interleave { get; init; }

    public string? Baseline { get; init; }

    public string? Csv { get; init; }

    public string? Markdown { get; init; }

    public string? Picture { get; init; }

    public string? Etcd { get; init; }

    public string? GoPath { get; init; }

    public bool HasServiceRow => Rows.Any(static row => row.IsService);

    public bool HasLibraryRows => Rows.Any(static row => row.IsRaw);

    /// <summary>A large state has snapshots less often, and a measurement must include one on each node.</summary>
    public TimeSpan TimeOf(Row row) => row.Keys > 100_000 ? 3 * Time : Time;

    public int TrialsOf(Row row) => row.Kind switch
    {
        RowKind.SilentFailOver => Trials,
        RowKind.FailOver => (Trials + 3) / 4,
        _ => 1,
    };

    /// <summary>The JIT compiler, which the sample always uses, needs about 20 s to optimize three processes on two cores.</summary>
    public TimeSpan WarmUpOf(Row row) => TimeSpan.FromSeconds(Jit || row.Kind == RowKind.Service ? 25 : 1);
}
